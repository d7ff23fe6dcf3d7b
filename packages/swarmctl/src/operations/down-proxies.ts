// A proxy outlives its node's swarmd, so a node that is down can still serve the routes and passwords that it last received.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { isGatewayTask, routesOf } from "@swarmkit/spec/gateway";
import type { CommandContext } from "../cli/command/context.ts";
import { nameSome } from "../format/names.ts";

type Context = Pick<CommandContext, "client" | "tell">;

/** `isDisabled` means that there are routes but no gateway. A new leader then deletes the tasks that tell where it ran. */
export async function warnOfDownProxies(
  { client, tell }: Context,
  isDisabled = false,
): Promise<void> {
  const { nodes } = await client.call("ListNodes", {});
  const down = nodes.filter(({ status }) => status.state === "DOWN");
  if (down.length === 0) return;
  const { tasks } = await client.call("ListTasks", {
    filters: { nodeIds: down.map(({ id }) => id) },
  });
  const proxies = tasks.filter((task) => isGatewayTask(task) && task.status.state === "RUNNING");
  const names = down
    .filter(({ id }) => isDisabled || proxies.some(({ nodeId }) => nodeId === id))
    .map(({ description, id }) => description?.hostname || id);
  if (names.length === 0) return;
  const what = `these nodes are down, but a proxy on them may still serve earlier routes and passwords: ${nameSome(names)}`;
  tell(`Warning: ${what}; if such a host is running, start its swarmd or stop its proxy\n`);
}

/** Follows a change that has succeeded, so a failure of this check is ignored. */
export async function warnIfRouted(
  context: Context,
  specs: readonly (ServiceSpec | undefined)[],
): Promise<void> {
  if (!specs.some((spec) => spec !== undefined && routesOf(spec).length > 0)) return;
  await warnOfDownProxies(context).catch(() => undefined);
}
