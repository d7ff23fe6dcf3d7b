// `config update` and `secret update`. The objects stay immutable, so any manager can serve them. Under one without
// transactions, running the command again finishes an interrupted one.

import type { DeepPartial, PlannedChange, SecretSpec, Service } from "@swarmkit/proto/types";
import { findNewest, placeholderId, stackOf } from "@swarmkit/spec/stack";
import { CliError } from "../../base/errors.ts";
import {
  findPayloadFile,
  type PayloadFlags,
  payloadArguments,
  payloadFlags,
} from "../../cli/flags/payload-flags.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { asReviewed, checkChanges } from "../../operations/admission.ts";
import { changeNewest } from "../../operations/change-newest.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { findConfig, findSecret, findService } from "../../operations/find-object.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { awaitServices } from "../../operations/service/await-service.ts";
import { expectVersion, tryTransaction } from "../../operations/transaction.ts";
import { removeParts } from "../../stack/apply/remove-parts.ts";
import { writeObject } from "../../stack/apply/steps.ts";
import { compareSecrets } from "../../stack/check/validate-changes.ts";
import { refuseLentPath } from "../../stack/loans/lent-paths.ts";
import {
  type DataKind,
  type DataObject,
  type DataStep,
  planData,
} from "../../stack/plan/data-plan.ts";
import { formatLines, type Line } from "../../stack/plan/format-plan.ts";
import { changeData } from "../../stack/plan/list-changes.ts";
import type { FileObject } from "../../stack/plan/service-plan.ts";
import { byName, loadManualIds, nameOf } from "../../stack/present.ts";
import type { Step } from "../../view-model/steps.ts";
import {
  findObsolete,
  findSeries,
  findUsers,
  type Series,
  switchVersion,
  toWantedData,
  type User,
} from "./plan-version.ts";

interface Flags extends Pick<PayloadFlags, "file">, WaitFlags {
  readonly dryRun: boolean;
}

/** The version that has the new data. `request` creates it, or makes an earlier version the newest again. */
interface Target extends FileObject {
  readonly request: DeepPartial<PlannedChange> | undefined;
}

export function defineDataUpdate(kind: DataKind): AnyCommand {
  return defineCommand<Flags>({
    summary: `Create the next version of a ${kind}, and update the services that use it`,
    argument: { name: kind, completes: kind },
    moreArguments: payloadArguments,
    flags: {
      file: payloadFlags.file,
      dryRun: { kind: "switch", summary: "list the affected services without changing anything" },
      ...waitFlags,
    },
    async run(context, input) {
      const series = await loadSeries(context, kind, input.names[0]);
      await refuseLentPath(context, findPayloadFile(input));
      const data = await context.readInput(findPayloadFile(input) ?? "-", kind);
      await update(context, series, await planTarget(context, series, data), input.flags);
    },
  });
}

async function loadSeries(
  context: CommandContext,
  kind: DataKind,
  wanted: string,
): Promise<Series> {
  const { client } = context;
  const objects: readonly DataObject[] =
    kind === "secret"
      ? (await client.call("ListSecrets", {})).secrets
      : (await client.call("ListConfigs", {})).configs;
  const member =
    findNewest(objects, wanted) ??
    (await (kind === "secret" ? findSecret : findConfig)(context, wanted));
  if ((member.spec as SecretSpec).driver === undefined)
    return findSeries(kind, objects, member, await loadManualIds(context));
  throw new CliError("failed", {
    what: `secret ${wanted} cannot be updated`,
    why: "a driver supplies its data",
    remedy: "change the data at its source, then run 'swarmctl service update --force SERVICE'",
  });
}

async function planTarget(
  context: CommandContext,
  series: Series,
  data: Uint8Array,
): Promise<Target> {
  if (data.length === 0) {
    throw new CliError("failed", {
      what: `${series.kind} ${series.name} was not updated`,
      why: "the new data is empty",
      remedy: "check the input",
    });
  }
  const clusterId = (await context.client.call("ListClusters", {})).clusters[0]?.id ?? "";
  const wanted = toWantedData(series, data);
  const known = byName(series.versions);
  const first = planData(wanted, known, clusterId);
  // A manager that cannot compare a secret's data gets a new version, which is harmless.
  const unknown = first.kind === "compare" ? [[first.object.id, "other"] as const] : [];
  const comparisons = new Map([...unknown, ...(await compareSecrets(context, [first], clusterId))]);
  return toTarget(series, planData(wanted, known, clusterId, comparisons), clusterId);
}

function toTarget({ kind, newest }: Series, step: DataStep, clusterId: string): Target {
  const request = changeData(step, clusterId)[0]?.request;
  if (step.kind === "create")
    return { id: placeholderId(kind, step.name), name: step.name, request };
  const { id } = step.object;
  return { id, name: nameOf(step.object), request: id === newest.id ? undefined : request };
}

async function update(
  context: CommandContext,
  series: Series,
  planned: Target,
  flags: FlagValues<Flags>,
): Promise<void> {
  const { kind, name, newest } = series;
  const listServices = async (): Promise<readonly Service[]> =>
    (await context.client.call("ListServices", {})).services;
  const users = findUsers(series, await listServices(), planned.id);
  const updated = users.flatMap(({ exemption, service }) =>
    exemption === undefined ? [service] : [],
  );
  await validate(context, series, planned, updated);
  if (flags.quiet !== true || flags.dryRun === true) {
    const lines = describe(kind, planned, users);
    context.report(lines.map(toStep), { write: formatLines(lines) });
  }
  const stack = stackOf(newest);
  if (stack !== undefined) {
    const text = `${kind} ${name} belongs to stack ${stack}, so its next deployment brings back the data from its files or variables${series.isManual ? ", unless they declare it external" : ""}`;
    const remedy = "update those too";
    context.report({ kind: "warning", text, remedy }, { tell: `Note: ${text}; ${remedy}\n` });
  }
  if (flags.dryRun === true) return;
  const { target, switched } = await switchAll(asReviewed(context), series, planned, updated);
  const written = switched.flatMap(({ exemption, service }) =>
    exemption === undefined ? [service] : [],
  );
  const skipped = [...users, ...switched].filter(({ exemption }) => exemption !== undefined);
  const isQuiet = flags.quiet === true;
  if (flags.detach !== true) await awaitServices(context, written, { isQuiet });
  const services = await listServices();
  const removals = findObsolete(series, services, target.id).map((old) => ({
    kind,
    id: old.id,
    name: nameOf(old),
    isOldVersion: true,
  }));
  await removeParts(context, removals, { isQuiet, waits: false });
  // Without the plan and the progress, nothing else says that these services keep the old data.
  for (const { exemption, isBlocked, service } of isQuiet
    ? findUsers(series, services, target.id)
    : []) {
    if (exemption === undefined || isBlocked) continue;
    const text = `service ${nameOf(service)} has not switched to ${kind} ${target.name}: ${exemption}`;
    context.report({ kind: "warning", text });
  }
  const blocked = skipped.filter(({ isBlocked }) => isBlocked);
  if (blocked.length > 0) throw unfinished(series, blocked);
}

function describe(
  kind: DataKind,
  { name, request }: Target,
  users: readonly User[],
): readonly Line[] {
  const isNew = request?.createdId !== undefined;
  return [
    [
      isNew ? "+" : request ? "~" : "=",
      kind,
      name,
      isNew ? "new version" : "already has this data",
    ],
    ...users.map(
      ({ exemption, service }): Line => [
        exemption ? "=" : "~",
        "service",
        nameOf(service),
        exemption ?? "switches to this version",
      ],
    ),
  ];
}

function toStep([sign, type, name, remark = ""]: Line): Step {
  if (sign === "=") return { kind: "info", text: `${type} ${name}: ${remark}` };
  return { kind: "change", effect: sign === "+" ? "create" : "update", type, name, remark };
}

function toChanges(
  series: Series,
  target: Target,
  services: readonly Service[],
): readonly DeepPartial<PlannedChange>[] {
  const updates = services.map(({ id: serviceId, spec }) => ({
    updateService: { serviceId, spec: switchVersion(spec, series, target) },
  }));
  return [target.request ?? [], updates].flat();
}

/** Creates the version and switches its users in one transaction, if the managers can. */
async function switchAll(
  context: CommandContext,
  series: Series,
  planned: Target,
  services: readonly Service[],
): Promise<{ readonly target: FileObject; readonly switched: readonly User[] }> {
  const { client } = context;
  const ids = new Set(services.map(({ id }) => id));
  const together = await changeNewest(services, {
    look: async () =>
      (await client.call("ListServices", {})).services.filter(({ id }) => ids.has(id)),
    async write(newest) {
      const users = findUsers(series, newest, planned.id);
      const due = users.flatMap(({ exemption, service }) =>
        exemption === undefined ? [service] : [],
      );
      const response = await tryTransaction(client, {
        changes: toChanges(series, planned, due),
        versions: due.map(expectVersion),
      });
      const written = byName(response?.services ?? []);
      return (
        response &&
        users.map((user) => ({
          ...user,
          service: written.get(nameOf(user.service)) ?? user.service,
        }))
      );
    },
    isRace: (error) => hasStatus(error, "ABORTED"),
  });
  if (together === undefined && planned.request) await writeObject(context, planned.request);
  const { id } = await (series.kind === "secret" ? findSecret : findConfig)(context, planned.name);
  const target = { name: planned.name, id };
  const switched = together ?? [];
  for (const service of together ? [] : services) {
    const user = await switchUser(context, service, series, target);
    if (user !== undefined) switched.push(user);
  }
  return { target, switched };
}

/** Decides again before each attempt, because the service may have been paused since the plan. Undefined if it needs no update. */
async function switchUser(
  context: CommandContext,
  seen: Service,
  series: Series,
  target: FileObject,
): Promise<User | undefined> {
  return await changeNewest(seen, {
    look: () => findService(context, seen.id),
    async write(service) {
      const [user] = findUsers(series, [service], target.id);
      if (user === undefined || user.exemption !== undefined) return user;
      const response = await context.client.call("UpdateService", {
        serviceId: service.id,
        serviceVersion: service.meta.version,
        spec: switchVersion(service.spec, series, target),
      });
      return { ...user, service: response.service ?? service };
    },
  });
}

function unfinished({ kind, name }: Series, blocked: readonly User[]): CliError {
  const reasons = blocked.map(({ exemption, service }) => `${nameOf(service)} (${exemption})`);
  const [only, second] = blocked;
  const service = only !== undefined && second === undefined ? nameOf(only.service) : "SERVICE";
  return new CliError("not-converged", {
    what: `not every service has switched to the new version of ${kind} ${name}`,
    why: `skipped ${reasons.join(", ")}`,
    remedy: `finish or roll back the update, as 'swarmctl task why ${service}' advises, then repeat this command with the same data`,
  });
}

async function validate(
  context: CommandContext,
  series: Series,
  target: Target,
  services: readonly Service[],
): Promise<void> {
  const changes = toChanges(series, target, services);
  const { findings, refusals: [refusal] = [] } = await checkChanges(context.client, changes);
  if (refusal === undefined) {
    printFindings(context, findings);
    return;
  }
  const user = changes[refusal.index]?.updateService?.spec?.annotations?.name;
  throw new CliError("failed", {
    what: `${series.kind} ${series.name} was not updated`,
    why:
      user === undefined
        ? refusal.message
        : `service ${user} cannot use the new version (${refusal.message})`,
    remedy: "fix the problem and try again",
  });
}
