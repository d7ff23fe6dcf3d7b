// `volume rm --node`, which removes a volume from one node's engine.
import { isTerminal } from "@swarmkit/spec";
import { CliError } from "../../base/errors.ts";
import { removeRecord } from "../../client/records.ts";
import type { EngineContainer } from "../../format/local-volumes.ts";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../framework/context.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import { findVolumeNode } from "./local-volume.ts";
import { findVolumeOwners } from "./volume-owners.ts";

interface Removal {
  readonly volume: string;
  readonly node: string;
  /** Also removes the volume if it holds the current data of a service's task. */
  readonly force: boolean;
}

export async function removeLocalVolume(context: CommandContext, removal: Removal): Promise<void> {
  const { client } = context;
  const { volume, force } = removal;
  const node = await findVolumeNode(context, volume, removal.node);
  const what = `cannot remove volume ${volume} from ${nodeName(node)}`;
  const ask = (method: "GET" | "DELETE", path: string): Promise<unknown> =>
    askEngine(context, { nodeId: node.id, method, path });
  const slots = (await findVolumeOwners(client, volume)).filter(
    ({ record }) => record.nodeId === node.id,
  );
  const { services } = await client.call("ListServices", {});
  const owner = slots.find(({ record }) => services.some(({ id }) => id === record.serviceId));
  if (owner !== undefined && !force) {
    const why = `it holds the current data of ${owner.key}`;
    throw new CliError("failed", { what, why, remedy: "remove the service first, or use --force" });
  }
  const filters = encodeURIComponent(JSON.stringify({ volume: [volume] }));
  const users = (await ask(
    "GET",
    `/containers/json?all=1&filters=${filters}`,
  )) as (EngineContainer & { Id: string })[];
  const { tasks } = await client.call("ListTasks", { filters: { nodeIds: [node.id] } });
  const blocker = users.find(({ Labels, State }) => {
    const taskId = Labels?.["com.docker.swarm.task.id"];
    const task = tasks.find(({ id }) => id === taskId);
    // The task of a removed service can be deleted before its container is.
    return task === undefined ? !taskId || State === "running" : !isTerminal(task.status.state);
  });
  if (blocker !== undefined) {
    const why = `container ${blocker.Names[0]?.slice(1)} uses it`;
    throw new CliError("failed", { what, why, remedy: "stop its task, or remove the container" });
  }
  // The task history keeps the containers of old tasks, and each of them pins the volume.
  for (const { Id } of users) await ask("DELETE", `/containers/${Id}`).catch(unlessGone);
  await ask("DELETE", `/volumes/${volume}`);
  // A service that is created again need not return to this node.
  for (const { record, resource } of slots)
    if (record.volumes === volume) await removeRecord(client, resource);
}

function unlessGone(error: unknown): void {
  if (!(error instanceof CliError && error.kind === "not-found")) throw error;
}
