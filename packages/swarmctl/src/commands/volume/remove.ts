import type { Node } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { findCopy, findVolumeLoss, successorsOf, toData } from "@swarmkit/spec/data-model";
import {
  containerName,
  findBindWriters,
  type ListedContainer,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { hasVolumeIndex } from "@swarmkit/spec/policies";
import { CliError } from "../../base/errors.ts";
import { nodeName } from "../../format/names.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findVolume } from "../../operations/find-object.ts";
import { readLocalData, withCopyLease } from "../../operations/local-data/requests.ts";
import { inspectCopy, loadVolumeIndex } from "../../operations/local-data/volume-index.ts";
import { removeEach } from "../../operations/remove-each.ts";
import { findVolumeNode, nodeFlag } from "./local-volume.ts";

interface Flags {
  readonly force: boolean;
  readonly node: string;
}

export const volumeRemove: AnyCommand = defineCommand<Flags>({
  summary: "Remove volumes and their data",
  argument: { name: "volume", completes: "volume", isVariadic: true },
  flags: {
    force: {
      kind: "switch",
      short: "f",
      summary:
        "remove a cluster volume that is in use, without deleting its data, or the only copy of a local volume's data",
    },
    node: nodeFlag("remove local volumes from this node instead of cluster volumes"),
  },
  async run(context, { names, flags: { force = false, node } }) {
    await removeEach(context, names, async (wanted) => {
      if (toData(wanted).kind === "path")
        throw new CliError("failed", {
          what: `cannot remove ${wanted}`,
          why: "it is a host directory, which the swarm never deletes",
          remedy:
            "if 'swarmctl volume ls --old' lists it and you do not need its files, delete it on the node that is listed",
        });
      if (node !== undefined) return await removeLocalVolume(context, wanted, node, force);
      const { id: volumeId } = await findVolume(context, wanted).catch(suggestNode);
      await context.client.call("RemoveVolume", { volumeId, force });
    });
  },
});

function suggestNode(error: unknown): never {
  if (!(error instanceof CliError && error.kind === "not-found")) throw error;
  const remedy = `${error.parts.remedy}; for a local volume, add --node`;
  throw new CliError(error.kind, { ...error.parts, remedy });
}

async function removeLocalVolume(
  context: CommandContext,
  name: string,
  host: string,
  force: boolean,
): Promise<void> {
  const node = await findVolumeNode(context, name, host);
  const what = `cannot remove volume ${name} from ${nodeName(node)}`;
  await withCopyLease(
    context,
    { operation: "removal", name, nodeId: node.id },
    what,
    async (lost) => {
      const ask = (method: "GET" | "DELETE", path: string): Promise<unknown> =>
        askEngine(context, { nodeId: node.id, method, path }, lost);
      const loss = force ? undefined : await askForLoss(context, node, name);
      if (loss !== undefined) {
        const remedy = `save it with 'swarmctl volume export ${name} --node ${formatShellLine([nodeName(node)])} --output FILE' if you need it, and then use --force`;
        throw new CliError("failed", { what, why: loss, remedy });
      }
      const filters = encodeURIComponent(JSON.stringify({ volume: [name] }));
      const users = (await ask(
        "GET",
        `/containers/json?all=1&filters=${filters}`,
      )) as ListedContainer[];
      const { tasks } = await context.client.call("ListTasks", { filters: { nodeIds: [node.id] } });
      const mounter = users.find((user) => {
        const taskId = taskIdOfContainer(user);
        const task = tasks.find(({ id }) => id === taskId);
        // The task of a removed service can be deleted before its container is.
        return task === undefined
          ? !taskId || user.State === "running"
          : !isTerminal(task.status.state);
      });
      const running = (await ask("GET", "/containers/json")) as ListedContainer[];
      const blocker = mounter ?? findBindWriters(running).get(name);
      if (blocker !== undefined) {
        const why = `container ${containerName(blocker)} uses it`;
        throw new CliError("failed", {
          what,
          why,
          remedy: "stop its task, or remove the container",
        });
      }
      // The task history keeps the containers of old tasks, and each of them pins the volume.
      for (const { Id } of users) await ask("DELETE", `/containers/${Id}`).catch(unlessGone);
      await ask("DELETE", `/volumes/${name}`);
    },
  );
}

/**
 * Until a successor's marker says that it is current, only the original's marker proves that the move took effect. A
 * successor therefore counts only if its node has answered a request, which brings its marker up to date.
 */
async function askForLoss(
  { client }: CommandContext,
  node: Node,
  name: string,
): Promise<string | undefined> {
  const inspection = await inspectCopy(client, node, name);
  const index = await loadVolumeIndex(client);
  const nodes = index.find("node", { by: "all" });
  const copy = findCopy(index, name, node.id);
  const upIds = new Set<string>();
  for (const { name: volume, nodeId } of copy ? successorsOf(index, copy) : []) {
    const other = nodes.find(({ id, status }) => id === nodeId && status.state !== "DOWN");
    if (other === undefined) continue;
    const [answer] = await Promise.allSettled([inspectCopy(client, other, volume)]);
    if (answer.status === "fulfilled") upIds.add(nodeId);
  }
  const evidence = {
    ...(hasVolumeIndex(nodes) && inspection),
    isUp: (id: string) => upIds.has(id),
  };
  return await readLocalData(client, (it) =>
    findVolumeLoss(it, { name, nodeId: node.id }, evidence),
  );
}

function unlessGone(error: unknown): void {
  if (!(error instanceof CliError && error.kind === "not-found")) throw error;
}
