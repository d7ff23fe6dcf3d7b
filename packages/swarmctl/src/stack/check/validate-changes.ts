// Asks the manager to validate every change before the first is applied, and maps rejections to lines in the files.

import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  Finding,
  PlannedChange,
  RefusedChange,
  ServiceSpec,
} from "@swarmkit/proto/types";
import {
  checkConfigSpec,
  checkNetworkSpec,
  checkSecretSpec,
  checkServiceSpec,
  checkVolumeSpec,
} from "@swarmkit/spec";
import { admissionRules, checkServiceSettings } from "@swarmkit/spec/admission";
import type { Place, Problems, Stack, StackService } from "@swarmkit/spec/compose";
import { selectRedisLines } from "@swarmkit/spec/data-model";
import { gatewayName, routesOf, routesPolicy } from "@swarmkit/spec/gateway";
import { splitMark } from "@swarmkit/spec/pods";
import { awaitsHook } from "@swarmkit/spec/releases";
import { findRefusedField } from "@swarmkit/spec/stack";
import { wireTexts } from "@swarmkit/spec/text";
import { checkChanges, throwFirstError } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { toKey } from "../../operations/diff/find-changes.ts";
import { needsConsent, type Risk } from "../../operations/risks.ts";
import type { Comparisons, DataStep } from "../plan/data-plan.ts";
import { type Changes, changeData, type ObjectChange, toRequests } from "../plan/list-changes.ts";
import type { PlanInput, StackPlan } from "../plan/plan.ts";
import { nameOf, ofStack, type Present } from "../present.ts";

/** The part of the files that a request comes from. */
interface Subject {
  readonly path: string;
  readonly place: Place | undefined;
  readonly keyPlaces?: ReadonlyMap<string, Place>;
}

interface Planned extends Pick<PlanInput, "home" | "isRedeployment"> {
  readonly changes: Changes;
  readonly plan: StackPlan;
  readonly present: Present;
  readonly stack: Stack;
}

/** Returns every request of the deployment, with the removals that come last. */
export function listRequests({
  changes: { objects, volumes, services },
  plan,
  stack,
}: Planned): readonly { readonly request: PlannedChange; readonly subject: Subject }[] {
  const early = [
    ...[...objects, ...volumes]
      // A secret comparison is expected to be rejected when the data differs.
      .filter(({ request }) => request.updateSecret === undefined)
      .map((change) => ({ request: change.request, subject: findSubject(stack, change) })),
    ...services.flatMap((change) =>
      toRequests(change).map((request) => ({ request, subject: toSubject(change.wanted) })),
    ),
  ];
  const removedIds = new Set(early.map(({ request }) => request.removeService?.serviceId));
  const pruned = plan.removals
    .filter(({ id, kind }) => kind === "service" && !removedIds.has(id))
    .map(({ id: serviceId, name }) => ({
      request: { removeService: { serviceId } },
      subject: { path: name, place: undefined },
    }));
  return [...early, ...pruned].map(({ request, subject }) => ({
    request: getCodec("PlannedChange").create(request),
    subject,
  }));
}

/** What the user must agree to before the changes are applied. */
export interface Consents {
  /** The findings that need --lenient. */
  readonly acceptedCodes?: readonly string[];
  readonly risks?: readonly Risk[];
}

export async function validateChanges(
  { client }: CommandContext,
  planned: Planned,
  problems: Problems,
): Promise<Consents> {
  const { home = {}, isRedeployment = false, plan, present, stack } = planned;
  const all = listRequests(planned);
  // The secrets and configs of an unchanged stack can still be outdated, and a service that is at its hook will be released.
  const isIdle = !ofStack(present.services, stack.name).some(awaitsHook);
  // A new home moves the replicas of unchanged services too.
  const parts = [all, stack.secrets, stack.configs, Object.keys(home)];
  if (isIdle && parts.every((it) => it.length === 0)) return {};
  const changes = all.map(({ request }) => request);
  const known = new Set(
    [...stack.services, ...plan.removals.filter(({ kind }) => kind === "service")].map(
      ({ name }) => name,
    ),
  );
  const orphans = ofStack(present.services, stack.name)
    .map(nameOf)
    .filter((name) => !known.has(name));
  const { findings, refusals = checkAlone(changes, present) } = plan.isRedacted
    ? { findings: [] }
    : await checkChanges(client, withoutPlainData(changes), {
        stack: stack.name,
        home,
        orphans,
        isAtomic: true,
        isRedeployment,
      });
  // An older leader's refusal of a pod is about labels and targets that are not in the file.
  throwFirstError(findings.filter(({ code }) => code === "unsupported-feature"));
  // A refusal says the same about an invalid setting, and also where it is.
  for (const finding of findings)
    if (!needsConsent(finding) && (refusals.length === 0 || finding.code !== "invalid-setting"))
      noteFinding(finding, stack, problems);
  if (problems.count("error") > 0) return {};
  // A service is also rejected when an object it refers to is. Report only the root cause.
  const causes = refusals.filter(({ index }) => all[index]?.subject.keyPlaces === undefined);
  for (const { index, message, field } of causes.length > 0 ? causes : refusals) {
    const { path = "", place, keyPlaces } = all[index]?.subject ?? {};
    const key = field === "" ? "" : toKey(field);
    problems.refuse(keyPlaces?.get(key) ?? place, {
      what: `${path}${key === "" ? "" : `.${key}`} is invalid`,
      why: message.replace(/\.$/, ""),
      remedy:
        wireTexts.portInUse.parse(message)?.[1] === gatewayName
          ? `remove the port, and let the gateway serve the service through a route (the label ${routesPolicy.label} under deploy.labels)`
          : "fix the file",
    });
  }
  const codes = findings.map(({ code }) => code);
  return {
    acceptedCodes: codes.filter((code) => admissionRules[code]?.isLenient),
    risks: findings.filter(needsConsent),
  };
}

function noteFinding(
  { code, reason, remedy, severity, subject }: Finding,
  stack: Stack,
  problems: Problems,
): void {
  const rule = admissionRules[code];
  const service = stack.services.find(({ name }) => name === subject);
  const network = rule?.network && findSubject(stack, { kind: "network", name: subject });
  const { path = subject, place, keyPlaces } = network ?? (service && toSubject(service)) ?? {};
  const note = severity !== "error" ? "warn" : rule?.isLenient ? "cannot" : "refuse";
  problems[note](keyPlaces?.get(rule?.key ?? "") ?? place, { what: path, why: reason, remedy });
}

function toSubject({ key, place, keyPlaces }: StackService): Subject {
  return { path: `services.${key}`, place, keyPlaces };
}

/** Asks the manager whether secrets without a digest match the data in the files. Clients cannot read secrets. */
export async function compareSecrets(
  context: CommandContext,
  steps: readonly DataStep[],
  clusterId: string,
): Promise<Comparisons> {
  const comparisons = new Map<string, "same" | "other">();
  for (const step of steps) {
    if (step.kind !== "compare") continue;
    const requests = changeData(step, clusterId).map(({ request }) => request);
    const { refusals } = await checkChanges(context.client, requests);
    if (refusals === undefined) break;
    comparisons.set(step.object.id, refusals.length === 0 ? "same" : "other");
  }
  return comparisons;
}

/**
 * Strips data that validation does not need, because five configs could exceed the request limit. Only templates and
 * the user lists of routes need more than Redis's settings, and sizes were checked on load.
 */
export function withoutPlainData(
  changes: readonly PlannedChange[],
): readonly DeepPartial<PlannedChange>[] {
  const userListIds = new Set(
    changes.flatMap(({ createService, updateService }) => {
      const spec = (createService ?? updateService)?.spec;
      const names = spec === undefined ? [] : routesOf(spec).map(({ auth }) => auth);
      return (spec?.task.container?.secrets ?? [])
        .filter(({ file }) =>
          names.includes(
            splitMark(file?.name ?? "")[1]
              .split("/")
              .at(-1) ?? "",
          ),
        )
        .map(({ secretId }) => secretId);
    }),
  );
  return changes.map((change) => {
    if (userListIds.has(change.createdId)) return change;
    const { createSecret, createConfig, updateConfig } = change;
    const spec = (createSecret ?? createConfig)?.spec;
    if (updateConfig !== undefined) {
      return { updateConfig: { ...updateConfig, spec: { ...updateConfig.spec, data: undefined } } };
    }
    if (spec === undefined || spec.templating !== undefined) return change;
    const creation = { spec: { ...spec, data: selectRedisLines(spec.data) } };
    const request = createSecret ? { createSecret: creation } : { createConfig: creation };
    return { ...change, ...request };
  });
}

/**
 * Client-side fallback for viewers, Docker's managers and older swarmd releases. Applies the rules that depend only on the spec.
 */
function checkAlone(changes: readonly PlannedChange[], present: Present): readonly RefusedChange[] {
  const specs = new Map(present.services.map(({ id, spec }) => [id, spec]));
  return changes.flatMap((change, index) => {
    const { createService, updateService } = change;
    const before = specs.get(updateService?.serviceId ?? "");
    const check = (spec: ServiceSpec): string | undefined =>
      (checkServiceSpec(spec) ?? checkServiceSettings(spec, before, present.cluster))?.message;
    const service = (createService ?? updateService)?.spec;
    const message = service === undefined ? checkObject(change) : check(service);
    if (message === undefined) return [];
    return [{ index, message, field: service ? findRefusedField(service, message, check) : "" }];
  });
}

function checkObject(change: PlannedChange): string | undefined {
  const { createNetwork, createSecret, createConfig, createVolume } = change;
  // Docker's managers may have network plugins with unknown rules.
  const network = createNetwork?.spec?.driverConfig?.name === "overlay" ? createNetwork : undefined;
  const refusal =
    (network?.spec && checkNetworkSpec(network.spec)) ??
    (createSecret?.spec && checkSecretSpec(createSecret.spec)) ??
    (createConfig?.spec && checkConfigSpec(createConfig.spec)) ??
    (createVolume?.spec && checkVolumeSpec(createVolume.spec));
  return refusal?.message;
}

function findSubject(stack: Stack, { kind, name }: Pick<ObjectChange, "kind" | "name">): Subject {
  const { networks, secrets, configs, declaredVolumes } = stack;
  const all = { network: networks, secret: secrets, config: configs, volume: declaredVolumes };
  const declared = all[kind].find((one) => one.name === name);
  return { path: `${kind}s.${declared?.key ?? name}`, place: declared?.place };
}
