// The page's undo of a restore, and its revert to other old copies. It takes all copies that belong together, so that
// the service does not run on data from different times. If it cannot, both the plan and the verdict say so.
import { listRecords } from "@swarmkit/proto/records";
import type { Mount, Revert, Service } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import {
  isRestoreActive,
  parseCopyKey,
  type RestoreRecord,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { copyOn, listDisplaced, listMountings, toData } from "@swarmkit/spec/data-model";
import { isTemplated } from "@swarmkit/spec/local-data";
import { replacedName } from "@swarmkit/spec/local-data-operations";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { nameSome, nodeName, serviceName } from "../../format/names.ts";
import { listUndoCopies } from "../../operations/backups/await-restores.ts";
import { listPreviousCopies } from "../../operations/backups/previous-copies.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { nameData } from "../../operations/local-data/name-data.ts";
import type { LabeledCopy } from "../../operations/local-data/old-copies.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { Step } from "../../view-model/steps.ts";
import { findCompanions } from "../volume/companions.ts";
import { findReverts, putBack, toRevert } from "../volume/revert.ts";
import { describeEffect, describeTime, explainRisks, listRisks } from "./restore-actions.ts";
import { runConfined } from "./run-command.ts";

interface Choice {
  readonly reverts: readonly Revert[];
  /** Set if the copy was left by its service's latest restore, whose record says what it has replaced. */
  readonly undone?: RestoreRecord;
  readonly labeled?: readonly LabeledCopy[];
}

export async function prepareRevert(
  context: CommandContext,
  name: string,
  node: string,
): Promise<Change> {
  const { client, nowMs, report } = context;
  const records = (await listRecords(client, restoreRecords)).map(({ record }) => record);
  const choice = await chooseCopies(context, records, name, node);
  const { labeled, reverts, undone } = choice;
  const { gap, host, service, steps } = await readLocalData(client, (state) =>
    describeRevert(state, choice),
  );
  const subject = service ? serviceName(service) : name;
  const last = records.find(({ serviceId }) => serviceId === service?.id);
  report(steps);
  if (gap !== "") report({ kind: "warning", text: gap });
  if (last && isEqual(last.reverts, reverts)) report(listRisks(last));
  const { atMs = 0 } =
    labeled?.find((it) => it.name === name && [it.nodeId, ""].includes(node)) ?? {};
  const age = atMs === 0 ? "" : ` from ${describeTime(atMs, nowMs)}`;
  const source = undone ? "the data from before the restore" : `the old copy${age}`;
  const replaced = nameSome(steps.flatMap((it) => (it.kind === "change" ? it.name : [])));
  const done = `Put back ${replaced || "the old data"} of ${subject}`;
  return {
    title: undone ? `Undo the restore of ${subject}` : `Put back the old data of ${subject}`,
    message: undone ? `Undid the restore of ${subject}` : done,
    words: ["volume", "revert", ...reverts.map((it) => it.name), ...(host ? ["--node", host] : [])],
    isDestructive: true,
    noun: "service or its data",
    resolved: JSON.stringify([reverts, gap, service?.specVersion?.index, last?.id]),
    plan: async () =>
      `Stops ${subject} while its data is replaced with ${source}. The present data is kept as another old copy`,
    async apply() {
      await runConfined(context, {}, (own) => putBack(own, reverts)).catch(
        explainRisks(context, subject, last),
      );
      if (gap !== "") report({ kind: "verdict", tone: "warning", text: `${done}, but ${gap}` });
    },
  };
}

async function chooseCopies(
  context: CommandContext,
  records: readonly RestoreRecord[],
  name: string,
  node: string,
): Promise<Choice> {
  // The leader continues an unfinished revert only for the same request.
  const unfinished = records
    .filter((it) => isRestoreActive(it) || it.isIncomplete)
    .find(({ reverts }) =>
      reverts.some((it) => it.name === name && [it.nodeId, ""].includes(node)),
    );
  if (unfinished) return { reverts: unfinished.reverts };
  const chosen = await findReverts(context, [name], node || undefined);
  // After a repeated attempt, the copies that one operation has left are not the data from before the restore.
  const undone = records.find(
    ({ notes, reverts }) => reverts.length === 0 && notes.split(/[\s,']/).includes(name),
  );
  const plan = async (copies: readonly LabeledCopy[]): Promise<readonly Revert[]> =>
    await Promise.all(copies.map((it) => toRevert(context, it, undefined)));
  if (undone) {
    const copies = await readLocalData(context.client, (state) =>
      listPreviousCopies(state, undone, listDisplaced(state)),
    );
    const isPrevious = copies.some((it) => it.name === name && it.nodeId === chosen[0]?.nodeId);
    const isOfLaterAttempt =
      replacedName.test(name) && !listUndoCopies(undone.notes).some((it) => it.name === name);
    if (isPrevious || (isOfLaterAttempt && copies.length > 0))
      return { reverts: inOrder(await plan(copies)), undone };
  }
  const { companions, labeled } = await findCompanions(context, chosen);
  return { reverts: inOrder([...chosen, ...(await plan(companions))]), labeled };
}

/** The leader recognizes a repeated request only in the same order. */
function inOrder(reverts: readonly Revert[]): readonly Revert[] {
  return reverts.toSorted((a, b) => (a.target + a.nodeId < b.target + b.nodeId ? -1 : 1));
}

interface Description {
  readonly service: Service | undefined;
  readonly steps: readonly Step[];
  /** What keeps the service's data from returning to one time, or an empty string. */
  readonly gap: string;
  /** The node that has all of the copies, or an empty string. */
  readonly host: string;
}

function describeRevert(state: SwarmState, choice: Choice): Description {
  const { reverts } = choice;
  const [nodeId = "", other] = new Set(reverts.map((it) => it.nodeId));
  const host = other === undefined ? nameNode(state, nodeId) : "";
  const listTargets = (service: Service) =>
    listMountings(state, service).filter(
      (it) => it.isWritable && reverts.some(({ target }) => target === it.name),
    );
  const [service] = state
    .find("service", { by: "all" })
    .filter((it) => listTargets(it).length > 0)
    .sort((left, right) => listTargets(right).length - listTargets(left).length);
  if (service === undefined) return { service, steps: [], gap: "", host };
  const targets = listTargets(service);
  // The source of a mount may be a template, which stands for the volumes of all replicas.
  const namesOf = ({ source, target }: Mount) => [
    ...new Set(
      targets
        .filter((it) => it.target === target)
        .map(({ name }) => (isTemplated(source) ? name : source)),
    ),
  ];
  const remarkOf = (mount: Mount) =>
    namesOf(mount).length > 0 ? "replaced by the old copy" : undefined;
  const others = new Set(
    listMountings(state, service)
      .filter((it) => targets.some(({ target }) => target === it.target))
      .filter((it) => !targets.some(({ user }) => user.slot === it.user.slot))
      .map(({ name }) => nameData(state, service, name)),
  );
  const kept =
    others.size > 0 ? `the other replicas keep their data in ${nameSome([...others])}` : "";
  const warnings = [...new Set(reverts.map((it) => it.nodeId))]
    .filter((id) => state.get("node", id)?.status.state === "DOWN")
    .map(
      (id): Step => ({
        kind: "warning",
        text: `${nameNode(state, id)} has some of this data and is down`,
        remedy: "bring it back first",
      }),
    );
  const steps = [...describeEffect(state, service, remarkOf, namesOf), ...warnings];
  return { service, steps, gap: findGap(state, service, choice) || kept, host };
}

function findGap(
  state: SwarmState,
  service: Service,
  { labeled = [], reverts, undone }: Choice,
): string {
  const siteOf = (name: string, nodeId: string): string => copyOn(state, toData(name), nodeId).site;
  // A replica that has moved has left its previous data on another node, under the same name.
  const moved = reverts.filter(({ name, target }) => name === target).map(({ name }) => name);
  const left = (undone?.loadedVolumes ?? []).map(parseCopyKey).flatMap(({ name, nodeId }) => {
    const isHere = (it: Revert): boolean =>
      it.target === name && siteOf(name, it.nodeId) === siteOf(name, nodeId);
    if (reverts.some(isHere)) return [];
    if (!moved.includes(name))
      return `${nameData(state, service, name)} on ${nameNode(state, nodeId)}`;
    moved.splice(moved.indexOf(name), 1);
    return [];
  });
  if (left.length > 0)
    return `the restored data stays in ${nameSome(left)}, because no old copy is known to have its previous data (an empty volume leaves none)`;
  const mounted = listMountings(state, service).map(({ name }) => name);
  const silent = labeled.filter((it) => it.isSilent && mounted.includes(it.copyOf));
  if (silent.length === 0) return "";
  const hosts = nameSome([...new Set(silent.map(({ hostname }) => hostname))]);
  return `${hosts} did not answer, so old copies that belong together may be left out`;
}

function nameNode(state: SwarmState, id: string): string {
  const node = state.get("node", id);
  return node ? nodeName(node) : id;
}
