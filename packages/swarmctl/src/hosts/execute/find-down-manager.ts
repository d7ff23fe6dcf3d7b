// Finds the manager that drains and removes the hosts of `down`.
import type { Node } from "@swarmkit/proto/types";
import { inTurns } from "../../base/in-turns.ts";
import { defaultPlace } from "../../client/contexts/find-place.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { isFormerNode } from "../down/plan-down.ts";
import type { DesiredHost } from "../up/desired-host.ts";
import { isManagerNow, type SurveyedHost } from "../up/survey.ts";
import { type DownManager, managerAtSocket, managerOnHost } from "./down-manager.ts";
import { type Failure, HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";
import { hostsAtOnceMax } from "./survey-hosts.ts";

export interface ManagerSearch {
  /** Undefined if no manager lists any of the hosts. */
  readonly manager?: DownManager;
  readonly nodes?: readonly Node[];
  /** Why the managers that may belong to the hosts' swarm did not respond. Empty if a manager was found. */
  readonly failures: readonly Failure[];
}

/** Prefers a manager that stays. `others` are the hosts in the inventory that stay, whose roles are unknown. */
export async function findDownManager(
  context: CommandContext,
  runner: HostRunner,
  {
    hosts,
    others,
  }: { readonly hosts: readonly SurveyedHost[]; readonly others: readonly DesiredHost[] },
): Promise<ManagerSearch> {
  const ids = new Set(hosts.flatMap(({ facts }) => facts.certificate?.nodeId ?? []));
  const isOwn = (node: Node): boolean =>
    ids.size > 0 ? ids.has(node.id) : isFormerNode(node, hosts);
  const onHost = (host: DesiredHost): DownManager => managerOnHost(runner, host);
  const managers = hosts.filter(isManagerNow);
  const groups = [
    others.map(onHost),
    await findContextManager(context, runner, managers),
    managers.map(({ wanted }) => onHost(wanted)),
  ];
  const failures: Failure[] = [];
  for (const group of groups) {
    const answers = await inTurns(group, hostsAtOnceMax, ask);
    const found = answers.find(({ nodes }) => nodes?.some(isOwn));
    if (found !== undefined) return found;
    // Workers never list nodes, so a group has failed only if none of its hosts does.
    if (answers.every(({ nodes }) => nodes === undefined)) {
      failures.push(...answers.flatMap((answer) => answer.failures));
    }
  }
  // Hosts that are in no swarm need no manager.
  return { failures: ids.size > 0 ? failures : [] };
}

async function ask(manager: DownManager): Promise<ManagerSearch> {
  try {
    return { manager, nodes: await manager.loadNodes(), failures: [] };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return { failures: [{ host: manager.name, ...error.details }] };
  }
}

/** Returns the current context's host, unless it is one of the `leaving` managers. A worker fails when it is asked. */
async function findContextManager(
  context: CommandContext,
  runner: HostRunner,
  leaving: readonly SurveyedHost[],
): Promise<readonly DownManager[]> {
  const place = context.findPlace();
  const { socketPath, ssh } = place;
  if (place === defaultPlace && !(await context.hosts.findLocal()).isSetUp) return [];
  if (ssh === undefined) {
    // A socket that does not respond is reported when it is asked for the nodes.
    const nodeId = await context.client.findNodeId().catch(() => undefined);
    const isLeaving = nodeId && leaving.some(({ facts }) => facts.certificate?.nodeId === nodeId);
    return isLeaving ? [] : [managerAtSocket(context, socketPath)];
  }
  const isLeaving = leaving.some(
    ({ wanted: { target } }) =>
      target.host === ssh.host && (target.port ?? 22) === (ssh.port ?? 22),
  );
  const host = { name: ssh.host, target: ssh, labels: new Map(), settings: new Map() };
  return isLeaving ? [] : [managerOnHost(runner, host)];
}
