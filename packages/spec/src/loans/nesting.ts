// Nodes reject every path below a writable loan. The leader therefore refuses whichever of the two comes second, before
// a running task is replaced by one that cannot start.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { stackOf } from "../stack/labels.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isUpdatePaused, isUpdateUnderWay } from "../update-state.ts";
import { findOnlyNode } from "./borrowers.ts";
import { listHostPaths } from "./host-uses.ts";
import { canRedirect, findLentNode, formatLoan, type Loan, listLoans, mayBeOn } from "./loans.ts";

interface Obstacle {
  readonly why: string;
  readonly remedy: string;
}

/** Returns the paths of the spec that are below the loan, on a node where the service may run. */
export function listInnerPaths(
  state: SwarmState,
  spec: ServiceSpec,
  loan: Loan,
): readonly string[] {
  const borrower = { stack: stackOf({ spec }) ?? "", spec };
  return listHostPaths(spec.task).filter((source) => {
    if (!canRedirect(loan, source)) return false;
    const lent = findLentNode(state, loan);
    if (lent !== undefined && !meetsConstraints(spec.task, lent)) return false;
    const own = findOnlyNode(state, borrower, { kind: "mount", source, options: [] });
    return mayBeOn(state, loan, own);
  });
}

/** Returns why the loan must not be made. `batch` has the loans that are made together, and `planned` further specs. */
export function findObstacle(
  state: SwarmState,
  loan: Loan,
  batch: readonly Loan[] = [],
  planned: readonly ServiceSpec[] = [],
): Obstacle | undefined {
  const { source } = loan;
  const node = findLentNode(state, loan);
  const others = [...listLoans(state), ...batch].filter((it) => mayBeOn(state, it, node));
  const outer = others.find((it) => canRedirect(it, source));
  if (outer !== undefined)
    return {
      why: `stack ${outer.stack} can replace it with a symbolic link, because it is below ${outer.source}`,
      remedy: adviseOuter(outer),
    };
  const explain = (user: string, path: string): string =>
    `${user} uses ${path}, which the stack could then replace with a symbolic link`;
  for (const spec of [...planned, ...listStartable(state)]) {
    const [path] = listInnerPaths(state, spec, loan);
    if (path === undefined) continue;
    return {
      why: explain(`service ${spec.annotations.name}`, path),
      remedy: `remove that mount or move it out of ${source}, and lend ${source} once the update is complete`,
    };
  }
  const inner = others.find((it) => !it.isEnded && canRedirect(loan, it.source));
  return (
    inner && {
      why: explain(`stack ${inner.stack}`, inner.source),
      remedy: `lend only one of the two; '${formatRelease(inner)}' ends the inner loan`,
    }
  );
}

export function adviseOuter(outer: Loan): string {
  return outer.isEnded
    ? `stop the containers that mount ${outer.source}, check it for links, and run '${formatRelease(outer)}'`
    : `mount only ${outer.source}, or move the inner path out of it`;
}

function formatRelease(loan: Loan): string {
  return formatShellLine(["swarmctl", "stack", "release", loan.stack, formatLoan(loan)]);
}

/** An unfinished update still starts tasks of the previous version, or can return to it. */
function listStartable(state: SwarmState): readonly ServiceSpec[] {
  return state.find("service", { by: "all" }).flatMap((service) => {
    const { previousSpec, spec } = service;
    const mayReturn = isUpdateUnderWay(service) || isUpdatePaused(service);
    return mayReturn && previousSpec ? [spec, previousSpec] : [spec];
  });
}
