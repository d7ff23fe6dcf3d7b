// The services that the operator deploys, covering every mode, and a check that the swarm has converged to them.
import type {
  DeepPartial,
  Mount,
  ServiceSpec,
  Task,
  TaskSpec,
} from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  maxUnavailablePolicy,
  replaceAfterPolicy,
  stickyVolumesPolicy,
} from "../../../packages/spec/src/policies/index.ts";
import { dependenciesLabel } from "../../../packages/spec/src/stack/index.ts";
import type { ControlContext } from "../../../packages/swarmd/src/core/control/context.ts";
import {
  createService,
  removeService,
  updateService,
} from "../../../packages/swarmd/src/core/control/services.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { isWaitingForReason } from "../check/waiting-check.ts";
import { findNetworkId, networkNames } from "./networks.ts";

/** The desired state of a service. */
export interface WantedService {
  /** The number of replicas or job completions. Ignored for global services. */
  readonly size: number;
  /** Changing the image replaces all tasks. */
  readonly image: string;
  /** The network to attach to, if it exists. */
  readonly network: string;
  /** The service's start dependencies, in the format of the label. */
  readonly needs: string;
}

export const sizeMax = 6;

type Kind = (wanted: WantedService) => DeepPartial<ServiceSpec>;

const replicated: Kind = ({ size }) => ({ replicated: { replicas: size } });

/** The settings specific to each service, by name. A service never changes its mode. */
const kinds = {
  "service-1": replicated,
  "service-2": (wanted) => ({ ...replicated(wanted), task: { placement: { maxReplicas: 2 } } }),
  "start-first": (wanted) => ({
    ...replicated(wanted),
    update: { order: "START_FIRST", parallelism: 2, failureAction: "ROLLBACK" },
  }),
  hungry: (wanted) => ({
    ...replicated(wanted),
    task: reserving({ nanoCpus: 1e9, memoryBytes: 768 * 2 ** 20 }),
  }),
  pinned: (wanted) => ({
    ...replicated(wanted),
    endpoint: { ports: [{ targetPort: 80, publishedPort: 8080, publishMode: "HOST" }] },
  }),
  picky: (wanted) => ({
    ...replicated(wanted),
    task: reserving({ generic: [{ discreteResourceSpec: { kind: "gpu", value: 1 } }] }),
  }),
  sticky: replicated,
  roaming: replicated,
  database: replicated,
  library: replicated,
  everywhere: () => ({ global: {}, task: reserving({ nanoCpus: 5e8 }) }),
  batch: ({ size }) => ({ replicatedJob: { maxConcurrent: 2, totalCompletions: size } }),
  sweep: () => ({ globalJob: {} }),
} as const satisfies Record<string, Kind>;

/** The volume that each service mounts. Its tasks either share the volume or use it one at a time. */
const volumes: Readonly<Record<string, string>> = { database: "disk", library: "share" };

/** The policies of the services that have a local volume. */
const policies: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  sticky: { [stickyVolumesPolicy.label]: "true", [maxUnavailablePolicy.label]: "1" },
  roaming: { [replaceAfterPolicy.label]: "5s", [maxUnavailablePolicy.label]: "2" },
};

/** The services whose tasks turn unhealthy instead of exiting. */
const unroutedNames: readonly string[] = [
  "service-2",
  "start-first",
  "hungry",
  "pinned",
  "everywhere",
];
const readiness = {
  "swarmkit.ts.health-action": "unroute",
  "swarmkit.ts.health-restart-after": "3s",
};

export const statefulNames: readonly string[] = Object.keys(policies);
export const serviceNames: readonly string[] = Object.keys(kinds).filter(
  (name) => !(name in policies),
);

/**
 * Returns the networks that a service may use. Jobs and start-first services avoid the network that can run out of
 * addresses.
 */
export function networksFor(name: string): readonly string[] {
  const isPatient = !["start-first", "batch", "sweep"].includes(name);
  return isPatient ? ["", ...networkNames] : ["", "wide"];
}

function reserving(
  reservations: NonNullable<DeepPartial<TaskSpec>["resources"]>["reservations"],
): DeepPartial<TaskSpec> {
  return { resources: { reservations } };
}

/** Creates or updates a service to match `wanted`, or removes it if `wanted` is undefined. */
export function setService(
  tx: WriteTransaction,
  { name, wanted }: { readonly name: string; readonly wanted: WantedService | undefined },
  context: ControlContext,
): Outcome<unknown> {
  const [service] = tx.find("service", { by: "name", name });
  if (wanted === undefined) {
    return service === undefined
      ? succeed(undefined)
      : removeService({ serviceId: service.id }, tx);
  }
  const spec = toSpec(tx, name, wanted);
  if (service === undefined) return createService({ spec }, tx, context);
  const { id: serviceId, meta } = service;
  const request = { serviceId, serviceVersion: meta.version, spec };
  return updateService(getCodec("UpdateServiceRequest").create(request), tx, context);
}

function toSpec(view: ReadView, name: string, wanted: WantedService): ServiceSpec {
  const own: DeepPartial<ServiceSpec> = kinds[name as keyof typeof kinds](wanted);
  const target = findNetworkId(view, wanted.network);
  return aService({
    spec: {
      annotations: {
        name,
        labels: {
          ...(wanted.needs === "" ? policies[name] : { [dependenciesLabel]: wanted.needs }),
          ...(unroutedNames.includes(name) && readiness),
        },
      },
      // An ingress port makes each service need a port and a VIP, and each task and node need an address.
      endpoint: { ports: [{ targetPort: 80, publishMode: "INGRESS" }] },
      ...own,
      task: {
        container: {
          image: wanted.image,
          command: ["sleep", "infinity"],
          mounts: mountsOf(name),
        },
        restart: { condition: "ANY", delay: { seconds: 1, nanos: 0 } },
        networks: target === undefined ? [] : [{ target }],
        ...own.task,
        // Simulated managers have no agents.
        placement: { constraints: ["node.role==worker"], ...own.task?.placement },
      },
    },
  }).spec;
}

function mountsOf(name: string): readonly DeepPartial<Mount>[] {
  const target = "/data";
  if (name in policies) return [{ type: "VOLUME", source: `${name}-{{.Task.Slot}}`, target }];
  const source = volumes[name];
  return source === undefined ? [] : [{ type: "CLUSTER", source, target }];
}

/** Describes a service's missing or surplus tasks. Returns undefined if it has converged as far as capacity allows. */
export function findServiceTrouble(
  view: ReadView,
  name: string,
  wanted: WantedService,
  agents: readonly string[],
): string | undefined {
  const [service] = view.find("service", { by: "name", name });
  if (service === undefined) return `${name} is not there`;
  const { spec, jobStatus } = service;
  const isGlobal = (spec.global ?? spec.globalJob) !== undefined;
  // Ignore tasks on demoted managers, which have no agent and never run them.
  const tasks = view
    .find("task", { by: "service", serviceId: service.id })
    .filter(({ nodeId }) => !isGlobal || agents.includes(nodeId));
  // A rollback also restores the previous replica count.
  const isRolledBack = service.updateStatus?.state.startsWith("ROLLBACK") === true;
  const size = isRolledBack ? (spec.replicated?.replicas ?? 0) : wanted.size;
  const isGood = (task: Task): boolean =>
    jobStatus === undefined
      ? isWanted(task) && (task.status.state === "RUNNING" || isWaitingForReason(view, task))
      : task.status.state === "COMPLETE" &&
        task.jobIteration?.index === jobStatus.jobIteration.index;
  const good = tasks.filter(isGood);
  const places = new Set(good.map(({ nodeId, slot }) => (isGlobal ? nodeId : slot)));
  const missing = isGlobal
    ? agents.filter((agent) => !places.has(agent)).length
    : size - places.size;
  if (missing !== 0) return `${name} lacks ${missing} tasks`;
  const others = tasks.filter((task) => isWanted(task) && !isGood(task)).length;
  const surplus = others + (jobStatus === undefined ? good.length - places.size : 0);
  return surplus === 0 ? undefined : `${name} has ${surplus} tasks too many`;
}

function isWanted({ desiredState }: Task): boolean {
  return ["READY", "RUNNING", "COMPLETE"].includes(desiredState);
}
