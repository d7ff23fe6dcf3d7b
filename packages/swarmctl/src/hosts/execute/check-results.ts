// Verifies the outcome of `up` by querying each host and the swarm, instead of deriving it from the plan.
import type { Node } from "@swarmkit/proto/types";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { explainFault } from "@swarmkit/spec/problems";
import { inTurns } from "../../base/in-turns.ts";
import type { HostResult } from "../up/format-up.ts";
import type { HostPlan, UpPlan } from "../up/plan.ts";
import { isReachable } from "../up/swarm-node.ts";
import { readStatus, type SwarmdStatus, statusStep } from "../up/swarmd-steps.ts";
import type { FailureDetails } from "./explain-failure.ts";
import { HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";
import { hostsAtOnceMax } from "./survey-hosts.ts";
import type { SwarmAccess } from "./swarm-access.ts";

const remedy = "run 'swarmctl doctor' on that host";

/**
 * Waits for every host to be a READY node with its planned role, and fails those that are not. After a failure it does
 * not wait.
 */
export async function checkResults(
  runner: HostRunner,
  { hosts }: UpPlan,
  swarm: SwarmAccess,
): Promise<readonly HostResult[]> {
  const hadFailed = runner.hasFailed;
  const statuses = await inTurns(hosts, hostsAtOnceMax, ({ host: { wanted } }) =>
    runner.guard(wanted.name, async () =>
      readStatus(await runner.run(wanted, "check swarmd", statusStep)),
    ),
  );
  const describe = (nodes: readonly Node[] | undefined): readonly HostResult[] =>
    hosts.map((plan, index) => toResult(plan, statuses[index], nodes));
  let nodes: readonly Node[] | undefined;
  const look = async (): Promise<void> => {
    nodes = undefined;
    nodes = await swarm.loadNodes();
    const running = describe(nodes).filter((_, index) => statuses[index]?.state === "active");
    const [details] = running.flatMap((result) => findFailure(result) ?? []);
    if (details !== undefined) throw new HostError(details);
  };
  try {
    await (hadFailed ? look() : runner.retry(look));
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    if (nodes === undefined && !hadFailed) runner.fail({ host: swarm.name, ...error.details });
  }
  const results = describe(nodes);
  for (const result of hadFailed || nodes === undefined ? [] : results) {
    const details = findFailure(result);
    if (details !== undefined) runner.fail({ host: result.plan.host.wanted.name, ...details });
  }
  return results;
}

function toResult(
  plan: HostPlan,
  swarmd: SwarmdStatus | undefined,
  nodes: readonly Node[] | undefined,
): HostResult {
  const nodeId = swarmd === undefined ? plan.host.facts.certificate?.nodeId : swarmd.nodeId;
  const node = nodes?.find(({ id }) => id === nodeId);
  if (swarmd === undefined) return { plan, node, status: "unknown" };
  if (nodeId === undefined) return { plan, node, status: "no node" };
  // Managers list a node as READY until it misses its heartbeats.
  if (swarmd.state !== "active") return { plan, node, status: "not running" };
  return {
    plan,
    node,
    status: nodes === undefined ? "unknown" : (node?.status.state ?? "no node"),
  };
}

function findFailure({ node, plan, status }: HostResult): FailureDetails | undefined {
  if (node === undefined || status !== "READY") {
    return { what: "it is not a READY node", why: `its status is ${status}`, remedy };
  }
  const fault = judgeFitness(node).isDisabled ? explainFault(node) : undefined;
  if (fault !== undefined)
    return { what: `it ${fault.summary}`, why: fault.why, remedy: fault.remedy };
  if (plan.role === "manager" ? isReachable(node) : node.managerStatus === undefined)
    return undefined;
  const why =
    plan.role === "manager" ? "the other managers cannot reach it" : "it is still a manager";
  return { what: `it is not a working ${plan.role}`, why, remedy };
}
