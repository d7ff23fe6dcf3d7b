// Finds the data that has survived the loss of its swarm, and that a recovery would replace with a backup.

import { findRecord } from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import {
  currentKey,
  listFilled,
  recoveryRecords,
  restoreRecords,
  supportsBackups,
  toCopyKey,
} from "@swarmkit/spec/backups";
import { bindingsOf, listSlots, protectsData, toData, userOfSlot } from "@swarmkit/spec/data-model";
import { nameSome } from "@swarmkit/spec/parse";
import { findUnawareManagers, hasFeature } from "@swarmkit/spec/policies";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { listRecords, type SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { inTurns } from "../../base/in-turns.ts";
import { readSwarm } from "../../client/load-state.ts";
import { nodeName } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../command/context.ts";
import { inspectCopy, inspectPath } from "../local-data/volume-index.ts";
import { printFindings } from "../print-findings.ts";
import { confirmRisks, type Risk } from "../risks.ts";

const questionsAtOnceMax = 8;

const survivorRemedy =
  "if these files are the lost swarm's data, add --keep-data to use them and restore only the rest";

/** A volume or path that a restore of the recovery has yet to fill. */
interface Pending {
  readonly service: string;
  readonly name: string;
  readonly risk: string;
  readonly isProtected: boolean;
}

export interface Survey {
  /** The copies that the recovery leaves as they are. */
  readonly keptCopies: readonly string[];
  readonly risks: readonly (Risk & Pick<Pending, "isProtected">)[];
}

/** Changes nothing. A node that cannot say whether it has files is a risk, even with `keepsData`. */
export async function surveySurvivors(
  context: CommandContext,
  { isDrill, keepsData }: { readonly isDrill: boolean; readonly keepsData: boolean },
): Promise<Survey> {
  const { client, nowMs } = context;
  const { phase } = (await findRecord(client, recoveryRecords, currentKey))?.record ?? {};
  const isOpen = phase === "joining" || phase === "done";
  if (!isOpen && keepsData && phase !== undefined)
    context.tell("Warning: --keep-data does not change the restores that have begun\n");
  // The leader refuses a drill that would use a path with files.
  const pending = (isOpen ? await readSwarm(client, listPending) : []).filter(
    ({ name }) => !isDrill || toData(name).kind !== "path",
  );
  if (pending.length === 0) return { keptCopies: [], risks: [] };
  const { nodes } = await client.call("ListNodes", {});
  if (keepsData) checkKeeping(nodes);
  const { backups } = await client.call("ListBackups", {});
  const found = await inTurns(pending, questionsAtOnceMax, async (data) => {
    const backup = backups.findLast(({ service }) => service === data.service);
    if (backup === undefined && !keepsData) return { keptCopies: [], risks: [] };
    const { having, silent } = await askNodes(context, nodes, data.name);
    const keptCopies = keepsData ? having.map(({ id }) => toCopyKey(data.name, id)) : [];
    if (backup === undefined) return { keptCopies, risks: [] };
    const hosts = (some: readonly Node[]): string => nameSome(some.map(nodeName));
    const saved = `the backup of ${data.service} ${describeBackupTime(backup.timeMs, nowMs)}`;
    const effect = `may be newer than ${saved}, which replaces them and keeps them as an old copy`;
    const risks = [];
    if (having.length > 0 && !keepsData) {
      const reason = `${data.name} on ${hosts(having)} has files that ${effect}`;
      risks.push({ ...data, reason, remedy: survivorRemedy });
    }
    if (silent.length > 0) {
      const reason = `${hosts(silent)} cannot say whether ${data.name} has files; any there ${effect}`;
      risks.push({ ...data, reason, remedy: "check that swarmd is running there" });
    }
    return { keptCopies, risks };
  });
  return {
    keptCopies: found.flatMap((it) => it.keptCopies),
    risks: found.flatMap((it) => it.risks),
  };
}

/** A terminal always asks. A script is refused only for a service whose data is protected. */
export async function confirmReplacement(
  context: CommandContext,
  { risks }: Survey,
): Promise<void> {
  const warned = context.confirm ? [] : risks.filter(({ isProtected }) => !isProtected);
  await confirmRisks(
    context,
    risks.filter((it) => !warned.includes(it)),
  );
  const remedy =
    "'swarmctl volume ls --old' then lists that copy, and 'volume revert' puts it back";
  printFindings(
    context,
    warned.map(({ reason }) => ({ reason, remedy })),
  );
}

/** The output of a dry run, which `up` reads because only it has the terminal. */
export function formatRiskLine({ reason, remedy, risk = "" }: Risk): string {
  return `${[risk, reason, remedy].map((it) => toPrintable(it)).join("\t")}\n`;
}

export function parseRiskLines(output: string): readonly Risk[] {
  return output.split("\n").flatMap((line) => {
    const [risk = "", reason = "", remedy] = line.split("\t");
    return remedy === undefined ? [] : { reason, remedy, risk };
  });
}

/** Omits the data that the recovery itself has put there. */
function listPending(state: SwarmState): readonly Pending[] {
  const restores = [...listRecords(state, restoreRecords)].filter(([, it]) => it.isRecovery);
  const filled = restores.flatMap(([, it]) => listFilled(it));
  return restores.flatMap(([key, { heldVolumes, phase, serviceId }]) => {
    const service = state.get("service", serviceId);
    if (service === undefined || (phase !== "waiting" && phase !== "failed")) return [];
    const bindings = listSlots(state, service).flatMap((slot) =>
      bindingsOf(state, userOfSlot(state, service, slot)),
    );
    return heldVolumes
      .filter((name) => !filled.includes(name))
      .map((name) => ({
        service: key,
        name,
        risk: nameRisk("replace", key, bindings.find((it) => it.name === name)?.targets[0] ?? name),
        isProtected: protectsData(state, service.spec),
      }));
  });
}

/** Asks only the nodes on which the data can be restored. */
async function askNodes(
  context: CommandContext,
  nodes: readonly Node[],
  name: string,
): Promise<{ readonly having: readonly Node[]; readonly silent: readonly Node[] }> {
  const { kind } = toData(name);
  const able = nodes.filter(
    (it) => supportsBackups(it) && (kind !== "path" || hasFeature(it, "host-paths")),
  );
  const answers = await inTurns(able, questionsAtOnceMax, (node) =>
    kind === "path"
      ? inspectPath(context, node, name)
      : inspectCopy(context.client, node, name).catch(() => undefined),
  );
  return {
    having: able.filter((_, at) => answers[at]?.hasFiles),
    silent: able.filter((_, at) => answers[at] === undefined),
  };
}

/** An earlier release would ignore the request, and replace the data. */
function checkKeeping(nodes: readonly Node[]): void {
  const unaware = findUnawareManagers(nodes, "safe-defaults");
  if (unaware.length === 0) return;
  throw new CliError("failed", {
    what: "cannot use --keep-data",
    why: `the release on ${nameSome(unaware)} does not support it`,
    remedy: "upgrade those managers",
  });
}
