import { findRecord, listRecords } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import {
  currentKey,
  isInherited,
  lineageRecords,
  repositoryRecords,
  restoreRecords,
  statusRecords,
  swarmKey,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { localVolumesOf } from "@swarmkit/spec/local-data";
import { claimRecords } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import {
  type FormatFlags,
  formatFlags,
  showsTable,
  writeList,
} from "../../cli/print/output-flags.ts";
import {
  formatCheck,
  markDamaged,
  toListedStatus,
  toStatusTable,
} from "../../format/backup-tables.ts";
import { toPrintable } from "../../format/printable.ts";
import { readCheck } from "../../operations/backups/await-check.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

export const backupStatus: AnyCommand = defineCommand<FormatFlags>({
  summary: "Show each service's latest backup, and the services that have none",
  flags: formatFlags,
  async run(context, { flags }) {
    const { client, nowMs, tell } = context;
    const [repository, statuses, restores, verifications, { services }] = await Promise.all([
      findRecord(client, repositoryRecords, currentKey),
      listRecords(client, statusRecords),
      listRecords(client, restoreRecords),
      listRecords(client, verificationRecords),
      client.call("ListServices", {}),
    ]);
    const names = services
      .filter(({ id, spec }) => {
        const isKnown = statuses.some(({ record }) => record.serviceId === id);
        return isKnown || (localVolumesOf(spec.task).length > 0 && ownerIdOf(spec) === undefined);
      })
      .map(({ spec }) => spec.annotations.name);
    const showsSwarm = repository && !(await hasUserRole(context, "deployer"));
    const check = await readCheck(context);
    const listed = [...(showsSwarm ? [swarmKey] : []), ...names.sort()].map((name) => {
      const service = services.find(({ spec }) => spec.annotations.name === name);
      let status = statuses.find(({ key }) => key === name)?.record;
      let verification = verifications.find(({ key }) => key === name)?.record;
      if (status && isInherited(status.savedAt, service, nowMs)) {
        const warning = `only a removed service of this name has backups; see 'swarmctl backup ls ${name}'`;
        status = { ...status, backupId: "", savedAt: 0, bytes: 0, warning };
      }
      if (verification && isInherited(verification.savedAt, service, nowMs))
        verification = { ...verification, backupId: "", verifiedAt: 0 };
      const restore = restores.find(({ key }) => key === name)?.record;
      return toListedStatus(name, nowMs, status, restore, verification);
    });
    const objects = listed
      .map((it) =>
        it.state === "ok" && repository?.record.supersededAt ? { ...it, state: "superseded" } : it,
      )
      .map((it) => (check?.damage ? markDamaged(it) : it));
    await writeList(context, flags, { objects, makeTable: () => toStatusTable(objects, nowMs) });
    if (!showsTable(flags)) return;
    for (const { name, messages } of objects)
      for (const message of messages) tell(`${name}: ${toPrintable(message)}\n`);
    for (const { key, record } of verifications)
      if (record.isRunning) tell(`${key}: a verification is running\n`);
    const saved = statuses.filter(({ key, record }) => key !== swarmKey && record.savedAt > 0);
    await tellRemoved(
      context,
      saved.map(({ key }) => key),
      services,
    );
    if ((await findRecord(client, lineageRecords, currentKey))?.record.isDrill)
      tell("This swarm is a drill, and saves no backups\n");
    if (check !== undefined) tell(formatCheck(check, nowMs));
    tell(
      repository
        ? `Repository: ${toPrintable(repository.record.location)}\n`
        : "Backups are not enabled; run 'swarmctl backup enable LOCATION'\n",
    );
  },
});

async function tellRemoved(
  { client, tell }: CommandContext,
  saved: readonly string[],
  services: readonly Service[],
): Promise<void> {
  const removed = saved.filter(
    (name) => !services.some(({ spec }) => spec.annotations.name === name),
  );
  if (removed.length === 0) return;
  const claims = await listRecords(client, claimRecords, { fields: { kind: "service" } });
  for (const name of removed) {
    const stack = claims.find(({ record }) => record.name === name)?.record.stack;
    const advice =
      stack && !services.some((it) => stackOf(it) === stack)
        ? `'swarmctl backup restore ${stack} --stack' to get its stack back`
        : `'swarmctl backup restore ${name}' to get it back`;
    tell(`${toPrintable(`${name}: removed, but has backups; run ${advice}`)}\n`);
  }
}
