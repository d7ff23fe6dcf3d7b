// The state of what a new swarm still needs: HTTPS, backups and notifications.
import { findRecord } from "@swarmkit/proto/records";
import { currentKey, repositoryRecords, swarmKey } from "@swarmkit/spec/backups";
import { toCliError } from "../../client/report-error.ts";
import { nameSome } from "../../format/names.ts";
import { loadBackupStatuses } from "../../operations/backups/load-statuses.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { SetupState } from "../../view-model/areas/admin.ts";
import type { QueryResult } from "../../view-model/queries.ts";

const missing: SetupState = { state: "missing", detail: "" };
const done: SetupState = { state: "done", detail: "" };
/** The states of `backup status` in which the data is saved, or about to be. */
const soundStates = ["ok", "running", "pending", "waiting", "restoring", "restore waiting"];

export async function readSetup(context: CommandContext): Promise<QueryResult<"setup">> {
  // An older leader that lacks one feature must not hide the others.
  const read = (check: typeof checkHttps): Promise<SetupState> =>
    check(context).catch((error: unknown) => ({
      state: "unknown",
      detail: toCliError(error, "the check").parts.why,
    }));
  const [https, backups, notifications] = await Promise.all([
    read(checkHttps),
    read(checkBackups),
    read(checkReceivers),
  ]);
  return { https, backups, notifications };
}

export async function checkHttps({ client }: CommandContext): Promise<SetupState> {
  const { certificates, serviceId } = await client.call("GetGateway", {});
  if (serviceId === "") return missing;
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds: [serviceId] } });
  if (!tasks.some(({ status }) => status.state === "RUNNING"))
    // A global service has no task if no node qualifies.
    return tasks.length === 0 || tasks.some(({ status }) => status.err !== "")
      ? { state: "failing", detail: "The gateway is not running on any node." }
      : { state: "unfinished", detail: "The gateway is starting." };
  const failed = certificates.filter(({ inUse, problem }) => inUse && problem !== "");
  if (failed.length === 0) return done;
  const hosts = nameSome(failed.map(({ name }) => name));
  return { state: "failing", detail: `The certificate order failed for ${hosts}.` };
}

async function checkBackups(context: CommandContext): Promise<SetupState> {
  if (!(await findRecord(context.client, repositoryRecords, currentKey))) return missing;
  const { statuses } = await loadBackupStatuses(context);
  const others = statuses.filter(({ state }) => !soundStates.includes(state));
  const failed = others.filter(({ state }) => state !== "not scheduled");
  if (failed.length > 0) {
    const names = failed.map(
      ({ name, state }) => `${name === swarmKey ? "the swarm" : name} (${state})`,
    );
    return { state: "failing", detail: `Check the backups of ${nameSome(names)}.` };
  }
  // The swarm's own schedule is recorded a moment after backups are enabled.
  const unsaved = others.flatMap(({ name }) => (name === swarmKey ? [] : name));
  if (unsaved.length > 0)
    return { state: "unfinished", detail: `No schedule saves the data of ${nameSome(unsaved)}.` };
  return statuses.some(({ backupId }) => backupId === "")
    ? { state: "unfinished", detail: "The first backups have not finished yet." }
    : done;
}

async function checkReceivers({ client }: CommandContext): Promise<SetupState> {
  const { receivers } = await client.call("ListReceivers", {});
  const failing = receivers.flatMap(({ name, state }) => (state === "failing" ? name : []));
  if (failing.length > 0)
    return { state: "failing", detail: `Messages do not reach ${nameSome(failing)}.` };
  if (receivers.length === 0) return missing;
  return receivers.every(({ format }) => format === "heartbeat")
    ? { state: "unfinished", detail: "A heartbeat reports no problems. Add another receiver." }
    : done;
}
