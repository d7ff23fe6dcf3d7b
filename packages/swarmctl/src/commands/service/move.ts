import { findRecord } from "@swarmkit/proto/records";
import type { Node, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { currentOf, findDataNode, listData, listDisplaced } from "@swarmkit/spec/data-model";
import {
  isMoveOver,
  listVolumeMounts,
  type MoveRecord,
  moveRecords,
  newMove,
  slotKey,
} from "@swarmkit/spec/local-data";
import {
  findMoveGroup,
  hasOtherData,
  lostSourceErrors,
} from "@swarmkit/spec/local-data-operations";
import { findUnawareManagers } from "@swarmkit/spec/policies";
import { isCronJob } from "@swarmkit/spec/releases";
import { formatRevertCommand } from "@swarmkit/spec/text";
import { CliError, usageError } from "../../base/errors.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { adviseMoveBack, describeMove, describeOldCopies } from "../../format/local-data/moves.ts";
import { type NamesById, nameSome } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import { toNodeNames } from "../../operations/load-names.ts";
import { checkMovingContainers } from "../../operations/local-data/check-image-volumes.ts";
import { checkMovedData } from "../../operations/local-data/check-moved-data.ts";
import {
  readLocalData,
  requestLocalData,
  requestWithConsent,
} from "../../operations/local-data/requests.ts";
import { tellScratchPaths } from "../../operations/local-data/scratch-paths.ts";
import { inspectCopy, loadVolumeIndex } from "../../operations/local-data/volume-index.ts";
import { watchMoved } from "../../operations/local-data/watch-moved.ts";
import { poll } from "../../operations/poll.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { confirmRisks } from "../../operations/risks.ts";

interface Flags extends WaitFlags {
  readonly noCopy: boolean;
}

export const serviceMove: AnyCommand = defineCommand<Flags>({
  summary: "Move a task and its local volumes to another node",
  argument: { name: "task", completes: "task" },
  moreArguments: [{ name: "node", completes: "node" }],
  flags: {
    noCopy: {
      kind: "switch",
      summary: "do not copy the volumes; the task uses those that the node has, or empty ones",
    },
    ...waitFlags,
  },
  async run(context, { names: [wanted], more: [nodeName], flags }) {
    if (nodeName === undefined) {
      throw usageError("the node is missing", "a move needs a target", "name it after the task");
    }
    const { client } = context;
    const [{ task, key }, target, { nodes }] = await Promise.all([
      findSlot(context, wanted),
      findNode(context, nodeName),
      client.call("ListNodes", {}),
    ]);
    // Such a leader would not even report a failure.
    const unaware = findUnawareManagers(nodes);
    if (unaware.length > 0) {
      const why = `these managers do not support moves: ${nameSome(unaware)}`;
      throw new CliError("failed", {
        what: `cannot move ${key}`,
        why,
        remedy: "upgrade or demote them",
      });
    }
    const skipsCopy = flags.noCopy === true;
    const moving = skipsCopy
      ? [await placeAtData(context, task)]
      : [
          task,
          ...(await readLocalData(client, (it) => findMoveGroup(it, task, task.nodeId).tasks)),
        ];
    printFindings(context, await checkMovingContainers(context, moving, { skipsCopy }));
    const risks = await checkMovedData(context, task, target, { skipsCopy });
    await confirmRisks(context, risks, `cannot move ${key}`);
    if (!skipsCopy) await refreshTarget(context, task, target);
    const request = { serviceId: task.serviceId, slot: task.slot, nodeId: target.id, skipsCopy };
    const { findings } = await requestWithConsent(
      context,
      "MoveTask",
      request,
      `cannot move ${key}`,
    );
    printFindings(context, findings);
    if (!skipsCopy) await tellScratchPaths(context, moving);
    if (flags.detach === true) return;
    await awaitMove(context, {
      task,
      key,
      targetId: target.id,
      nodeNames: toNodeNames(context, nodes),
      isQuiet: flags.quiet === true,
    });
    const source = nodes.find(({ id, status }) => id === task.nodeId && status.state === "READY");
    const [mount] = listVolumeMounts(task);
    // The source marks its copy as discarded when it next reports, which this request brings forward.
    if (skipsCopy && source && mount)
      await inspectCopy(client, source, mount.name).catch(() => undefined);
    if (skipsCopy && flags.quiet !== true) await offerReverts(context, task);
  },
});

/** The user may have emptied a volume that is in the way since its node last reported. */
async function refreshTarget({ client }: CommandContext, task: Task, target: Node): Promise<void> {
  const taken = await readLocalData(client, (state) =>
    findMoveGroup(state, task, task.nodeId).volumes.find((it) =>
      hasOtherData(state, it, target.id),
    ),
  );
  if (taken !== undefined) await inspectCopy(client, target, taken).catch(() => undefined);
}

async function offerReverts({ client, tell }: CommandContext, task: Task): Promise<void> {
  const names = listData(task).map(({ name }) => name);
  const copies = names.length === 0 ? [] : await readLocalData(client, listDisplaced);
  for (const { hostname, name } of copies.filter((it) => names.includes(it.name))) {
    const revert = formatRevertCommand(name, hostname);
    tell(`${hostname} has an old copy of ${name}; to put it back, run '${revert}'\n`);
  }
}

/** Accepts `SERVICE.SLOT`, or the name of a service that has one replica. */
async function findSlot(
  context: CommandContext,
  wanted: string,
): Promise<{ readonly task: Task; readonly key: string }> {
  const [, name = wanted, number] = /^(.+)\.(\d+)$/.exec(wanted) ?? [];
  const { id: serviceId, spec } = await findService(context, name);
  const what = `cannot move ${wanted}`;
  if (spec.replicated === undefined || isCronJob(spec)) {
    const remedy = "use placement constraints to choose its nodes";
    const why = isCronJob(spec) ? "a cron job has no replicas" : "the service is not replicated";
    throw new CliError(isCronJob(spec) && number ? "not-found" : "failed", { what, why, remedy });
  }
  const { tasks } = await context.client.call("ListTasks", {
    filters: { serviceIds: [serviceId] },
  });
  const slots = [...new Set(tasks.filter(isWanted).map(({ slot }: Task) => slot))];
  const keys = slots
    .sort((left, right) => left - right)
    .map((slot) => slotKey(spec.annotations.name, slot));
  const slot = number === undefined && slots.length === 1 ? slots[0] : Number(number);
  const task = tasks.find((other) => isWanted(other) && other.slot === slot);
  if (task !== undefined) return { task, key: slotKey(spec.annotations.name, task.slot) };
  throw new CliError(number === undefined ? "failed" : "not-found", {
    what,
    why: number === undefined ? `the service has ${slots.length} tasks` : "there is no such task",
    remedy:
      slots.length === 0
        ? "scale the service up first, or, if you have copied its directory, run 'swarmctl volume choose PATH --node NODE'"
        : `specify one of ${nameSome(keys)}`,
  });
}

/** A task that waits for its data's node has no node of its own. */
async function placeAtData({ client }: CommandContext, task: Task): Promise<Task> {
  if (task.nodeId !== "") return task;
  const place = await readLocalData(client, (state) => findDataNode(state, task));
  return { ...task, nodeId: place?.nodeId ?? "" };
}

interface Awaited {
  readonly task: Task;
  readonly key: string;
  readonly targetId: string;
  readonly nodeNames: NamesById;
  readonly isQuiet: boolean;
}

async function awaitMove(context: CommandContext, awaited: Awaited): Promise<void> {
  const { key, targetId, nodeNames, isQuiet } = awaited;
  const move = await poll<MoveRecord>(context, { operation: "the move", isQuiet }, async () => {
    const stored = await findRecord(context.client, moveRecords, key);
    const record = stored?.record ?? { ...newMove, phase: "failed", error: "it was canceled" };
    // A slot has one record, which a drain replaces as soon as this move has left the task on its node.
    if (record.isDrain) throw describeTakeover(key);
    return isMoveOver(record)
      ? { result: record }
      : { lines: [describeMove(key, record, nodeNames)] };
  }).catch(async (error: unknown) => {
    throw context.signal.aborted ? await cancel(context, awaited.task) : error;
  });
  // Another client can replace the finished record between two polls.
  if (move.phase === "done" && move.targetId !== targetId) {
    throw new CliError("conflict", {
      what: `cannot move ${key}`,
      why: `another client has moved it to ${nodeNames.get(move.targetId) ?? move.targetId}`,
      remedy: "stop any external scheduler of the service, and try again",
    });
  }
  const tell = (lines: readonly string[]): void => {
    if (!isQuiet) context.tell(lines.map((line) => `${line}\n`).join(""));
  };
  if (move.phase === "failed") {
    tell(describeOldCopies(move, nodeNames));
    const remedy = await locateData(context, move, nodeNames);
    throw new CliError("failed", { what: `cannot move ${key}`, why: move.error, remedy });
  }
  const moved = { key, record: move };
  const crash =
    move.error === ""
      ? await watchMoved(context, [moved], isQuiet)
      : { ...moved, replica: key, why: move.error };
  const copies = describeOldCopies(move, nodeNames, crash !== undefined);
  if (crash === undefined) return tell([describeMove(key, move, nodeNames).text, ...copies]);
  tell(copies);
  throw new CliError("not-converged", {
    what: `${crash.replica} has moved, but is not running`,
    why: crash.why,
    remedy: adviseMoveBack(crash, nodeNames),
  });
}

function describeTakeover(key: string): CliError {
  return new CliError("failed", {
    what: `cannot move ${key}`,
    why: "the task is still on a drained node, and the drain has taken over",
    remedy: `run 'swarmctl task why ${key}' for details; to move the task yourself, first activate the drained nodes that have its data`,
  });
}

/** A move can fail after its volumes have reached the target, and so can the attempt to bring them back. */
async function locateData(
  { client }: Pick<CommandContext, "client">,
  move: MoveRecord,
  nodeNames: NamesById,
): Promise<string> {
  if (
    Object.values(lostSourceErrors).some((it) => move.error.endsWith(it)) &&
    move.returnReason === ""
  )
    return "bring that host back, and move the task again; if it is gone for good, make sure that it is powered off, and restore a backup or, as a last resort, add --no-copy to start the task without its data";
  const kept = "the task keeps its node and its data";
  const isReturn = move.returnReason !== "";
  const away = isReturn ? move.sourceId : move.targetId;
  const names = move.volumes;
  if (names.length === 0 && !isReturn) return kept;
  const index = await loadVolumeIndex(client);
  const hasMoved = names
    .flatMap((name) => currentOf(index, name))
    .some(({ record }) => (record.moveId === move.taskId) !== isReturn);
  const node = nodeNames.get(away) ?? away;
  if (hasMoved || names.length === 0) return `its data is on ${node} now, and the task runs there`;
  return isReturn ? `the task is back on its node, with everything that it wrote on ${node}` : kept;
}

async function cancel(
  { connectAgain }: CommandContext,
  { serviceId, slot }: Task,
): Promise<CliError> {
  const client = connectAgain();
  const what = "interrupted";
  try {
    await requestLocalData(client, "CancelMove", { serviceId, slot }, what);
    const remedy = "the task keeps its node and its data";
    return new CliError("interrupted", { what, why: "the move was canceled", remedy });
  } catch (error) {
    if (!(error instanceof CliError) || error.parts.what !== what) throw error;
    return new CliError("interrupted", error.parts);
  } finally {
    client.close();
  }
}
