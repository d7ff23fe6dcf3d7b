// Reports published ports that do not reach their service on some nodes, because another process uses them.
import type { Node, Service } from "@swarmkit/proto/types";
import { networkProblemOf, portLimitProblem, takenPortsOf } from "../overlay/index.ts";
import { nameSome, nodeName } from "../text/names.ts";
import { toPrintable } from "../text/printable.ts";
import { formatPort } from "./explain-placement.ts";
import type { Reason } from "./reason.ts";

/** Returns a reason for each conflicting port of a service, keyed like `22/tcp`. */
export function findTakenPorts(
  { endpoint, spec }: Service,
  nodes: readonly Node[],
): ReadonlyMap<string, Reason> {
  const { name } = spec.annotations;
  const update = `swarmctl service update ${name}`;
  const remedy = `publish another port ('${update} --publish-rm OLD --publish-add NEW'), or stop the process that uses it`;
  const reasons = new Map<string, Reason>();
  for (const port of endpoint?.ports ?? []) {
    const label = formatPort(port);
    const owners = port.publishMode === "INGRESS" ? findOwners(label, nodes) : "";
    if (owners === "") continue;
    const why = `port ${label} does not reach ${name} on every node: ${owners}`;
    reasons.set(label, { why, remedy });
  }
  return reasons;
}

/** Like `findTakenPorts`, but also reports nodes that cannot listen on all published ports. */
export function findPortProblems(
  service: Service,
  nodes: readonly Node[],
): ReadonlyMap<string, Reason> {
  const reasons = new Map(findTakenPorts(service, nodes));
  if (!service.endpoint?.ports.some(({ publishMode }) => publishMode === "INGRESS")) return reasons;
  const limited = nodes.flatMap((node) => {
    const problem = networkProblemOf(node.description?.engine, portLimitProblem);
    return problem === undefined || node.status.state !== "READY" ? [] : [{ node, problem }];
  });
  const [first] = limited;
  if (first === undefined) return reasons;
  const others = limited.slice(1).map(({ node }) => nodeName(node));
  const more = others.length === 0 ? "" : ` (also on ${nameSome(others)})`;
  const why = `${nodeName(first.node)}: ${first.problem.why}${more}`;
  return reasons.set(portLimitProblem, { why, remedy: first.problem.remedy });
}

/** Formats a reason on one line. */
export function describeTakenPort({ remedy, why }: Reason): string {
  return toPrintable(`${why}; ${remedy}`);
}

/**
 * For example `in use by sshd on one, two; in use by nginx on three`. Reports from nodes that are not ready are stale
 * and ignored.
 */
function findOwners(port: string, nodes: readonly Node[]): string {
  const taken = nodes.flatMap((node) => {
    const program = takenPortsOf(node.description?.engine).get(port);
    return program === undefined || node.status.state !== "READY" ? [] : [{ node, program }];
  });
  return [...Map.groupBy(taken, ({ program }) => program || "another program")]
    .map(([program, same]) => {
      return `in use by ${program} on ${nameSome(same.map(({ node }) => nodeName(node)))}`;
    })
    .join("; ");
}

export function hasPortProblem({ description }: Node): boolean {
  const engine = description?.engine;
  return takenPortsOf(engine).size > 0 || networkProblemOf(engine, portLimitProblem) !== undefined;
}
