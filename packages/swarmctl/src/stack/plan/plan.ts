// Plans everything that a deployment will do, before any change is made.

import { numberOf, placeholderId, seriesOf } from "@swarmkit/spec/stack";
import { byName, type Described, nameOf, ofStack, type Present } from "../present.ts";
import {
  type Comparisons,
  type DataKind,
  type DataObject,
  type DataStep,
  planData,
  planHiddenData,
  type WantedData,
} from "./data-plan.ts";
import { findRemovals, type Removal, type RemovalInput } from "./find-removals.ts";
import { type NetworkStep, planNetworks } from "./network-plan.ts";
import {
  type FileObject,
  planServices,
  type References,
  type ServiceFacts,
  type ServiceStep,
} from "./service-plan.ts";
import { planVolumes, type VolumeStep } from "./volume-plan.ts";

export interface StackPlan {
  readonly stack: string;
  readonly networks: readonly NetworkStep[];
  readonly volumes: readonly VolumeStep[];
  readonly data: readonly DataStep[];
  readonly services: readonly ServiceStep[];
  readonly removals: readonly Removal[];
  /** Hidden values were not compared, so the objects that the plan keeps may change too. */
  readonly isRedacted?: boolean;
}

export interface PlanInput
  extends RemovalInput,
    Pick<ServiceFacts, "retries" | "images" | "profiles"> {
  /** The labels of the home's record, as the deployment will write it. */
  readonly home?: Readonly<Record<string, string>>;
  /** The project directory. */
  readonly dir: string;
  readonly data: readonly WantedData[];
  readonly comparisons: Comparisons;
  /** The files are the stored ones of a revision that the user has chosen. */
  readonly isRedeployment?: boolean;
  /** Whether the user sees only the objects of some stacks. */
  readonly isDeployer?: boolean;
  /** The state is a viewer's. */
  readonly isRedacted?: boolean;
}

export function planStack(input: PlanInput): StackPlan {
  const { stack, present, retries, images, profiles } = input;
  const networks = planNetworks(stack, present);
  const data = input.isRedacted
    ? input.data.map((it) => planHiddenData(it, present))
    : planAllData(input);
  const references = toReferences(present, networks, data);
  const services = planServices(stack.services, {
    present: byName(ofStack(present.services, stack.name)),
    initial: byName(ofStack(input.initial.services, stack.name)),
    retries,
    references,
    images,
    profiles,
    cluster: present.cluster,
  });
  const volumes = planVolumes(stack, present, references);
  const removals = findRemovals(input, { networks, data, services });
  return {
    stack: stack.name,
    networks,
    volumes,
    data,
    services,
    removals,
    ...(input.isRedacted && { isRedacted: true }),
  };
}

export function planAllData({
  data,
  present,
  comparisons,
}: Pick<PlanInput, "data" | "present" | "comparisons">): readonly DataStep[] {
  const known = {
    secret: byName<DataObject>(present.secrets),
    config: byName<DataObject>(present.configs),
  };
  return data.map((wanted) => {
    if (!wanted.isKept) return planData(wanted, known[wanted.kind], present.clusterId, comparisons);
    const step = planHiddenData(wanted, present);
    // New labels would have the digest of the unknown data.
    return step.kind === "label" ? { ...step, kind: "keep" } : step;
  });
}

function toReferences(
  present: Present,
  networks: readonly NetworkStep[],
  data: readonly DataStep[],
): References {
  const toFile = (object: Described & { readonly id: string }): FileObject => ({
    id: object.id,
    name: nameOf(object),
  });
  const files = (kind: DataKind, all: readonly DataObject[]): ReadonlyMap<string, FileObject> => {
    // External objects are referenced by their own names, and a series by that of its first version.
    const found = new Map(all.map((object) => [nameOf(object), toFile(object)]));
    const later = all.filter((object) => numberOf(object) > 1);
    for (const object of later.sort((left, right) => numberOf(left) - numberOf(right))) {
      found.set(seriesOf(object), toFile(object));
    }
    for (const step of data.filter(({ wanted }) => wanted.kind === kind)) {
      const file =
        step.kind === "create"
          ? { id: placeholderId(kind, step.name), name: step.name }
          : toFile(step.object);
      found.set(step.wanted.name, file);
    }
    return found;
  };
  const networkId = (step: NetworkStep): string =>
    step.kind === "keep" ? step.network.id : placeholderId("network", step.wanted.name);
  return {
    networks: new Map(networks.map((step) => [step.wanted.name, networkId(step)])),
    secrets: files("secret", present.secrets),
    configs: files("config", present.configs),
  };
}
