// How `down` talks to the swarm: by running swarmctl on a manager, or through a local control socket.
import type { Node, NodeSpec, Task } from "@swarmkit/proto/types";
import type { CommandContext } from "../../operations/command/context.ts";
import { findNode } from "../../operations/find-object.ts";
import { changeNode } from "../../operations/node/change-node.ts";
import { type ComposeRisk, listComposeRisks } from "../../stack/adopt/compose-risks.ts";
import {
  composeRisksStep,
  demoteStep,
  drainStep,
  readComposeRisks,
  readTasks,
  removeNodesStep,
  tasksStep,
} from "../down/down-steps.ts";
import type { DesiredHost } from "../up/desired-host.ts";
import { nodesStep } from "../up/steps.ts";
import { readNodes } from "../up/swarm-node.ts";
import type { HostRunner } from "./host-runner.ts";
import { toHostError } from "./swarm-access.ts";

/** Every method throws HostError. */
export interface DownManager {
  /** The name under which failures are reported. */
  readonly name: string;
  /** Undefined for a local socket. */
  readonly host: DesiredHost | undefined;
  loadNodes(): Promise<readonly Node[]>;
  loadTasks(nodeIds: readonly string[]): Promise<readonly Task[]>;
  loadComposeRisks(): Promise<readonly ComposeRisk[]>;
  drain(nodeIds: readonly string[]): Promise<unknown>;
  demote(nodeId: string): Promise<unknown>;
  remove(nodeIds: readonly string[]): Promise<unknown>;
}

export function managerOnHost(runner: HostRunner, host: DesiredHost): DownManager {
  return {
    name: host.name,
    host,
    loadNodes: async () => readNodes(await runner.run(host, "list nodes", nodesStep)),
    loadTasks: async (ids) => readTasks(await runner.run(host, "list tasks", tasksStep(ids))),
    loadComposeRisks: async () =>
      readComposeRisks(await runner.run(host, "check the stacks' data", composeRisksStep)),
    drain: (ids) => runner.run(host, "drain", drainStep(ids)),
    demote: (id) => runner.run(host, "demote", demoteStep(id)),
    remove: (ids) => runner.run(host, "remove the nodes", removeNodesStep(ids)),
  };
}

export function managerAtSocket(context: CommandContext, socketPath: string): DownManager {
  const { client } = context;
  const change = async (id: string, spec: Partial<NodeSpec>): Promise<void> =>
    await toHostError(findNode(context, id).then((node) => changeNode(context, node, spec)));
  return {
    name: socketPath,
    host: undefined,
    loadNodes: async () => (await toHostError(client.call("ListNodes", {}))).nodes,
    loadTasks: async (nodeIds) =>
      (await toHostError(client.call("ListTasks", { filters: { nodeIds } }))).tasks,
    loadComposeRisks: () => toHostError(listComposeRisks(context)),
    drain: async (ids) => {
      for (const id of ids) await change(id, { availability: "DRAIN" });
    },
    demote: (id) => change(id, { desiredRole: "WORKER" }),
    remove: async (ids) => {
      for (const nodeId of ids)
        await toHostError(client.call("RemoveNode", { nodeId, force: true }));
    },
  };
}
