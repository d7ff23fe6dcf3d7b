// Only a client can compare two copies, so a request that gives up protected data must state that, or accept the risk.

import type { ChangeIntent, Finding, Node, Task } from "@swarmkit/proto/types";
import { nameRisk } from "../admission/risks.ts";
import type { SwarmState } from "../swarm-state.ts";
import { findHome, type StackHome } from "./directories.ts";
import { listGivenUpByChoice, listGivenUpByMove } from "./given-up.ts";
import { protectsData } from "./protection.ts";
import { listDirectories } from "./read-model/directory-locator.ts";
import { sharersOf } from "./read-model/volume-locator.ts";

export type Consent = Partial<Pick<ChangeIntent, "acceptedRisks" | "hasComparedCopies">>;

interface Left {
  readonly name: string;
  readonly hostname: string;
  readonly risk: string;
}

export function listLeftByMove(state: SwarmState, task: Task, target: Node): readonly Left[] {
  return listGivenUpByMove(state, task, target).map((it) => ({
    ...it,
    risk: nameRisk("drop", task.serviceAnnotations.name, it.targets[0] ?? it.name),
  }));
}

export function listLeftByChoice(state: SwarmState, name: string, node: Node): readonly Left[] {
  return listGivenUpByChoice(state, name, node).map((it) => {
    const user = sharersOf(state, it.name)[0]?.service.spec.annotations.name;
    const service = user ?? listDirectories(state, it.name)[0]?.service ?? "";
    return { ...it, risk: nameRisk("drop", service, it.name) };
  });
}

export function listLeftByHome(state: SwarmState, stack: string, home: StackHome): readonly Left[] {
  const old = findHome(state, stack);
  if (!old || (old.hostname === home.hostname && old.directory === home.directory)) return [];
  return listDirectories(state).flatMap(({ hostname, isWritable, path, service, target }) => {
    if (!isWritable || hostname !== old.hostname || !old.relativePaths.includes(path)) return [];
    // A removed service can return to its data.
    const [user] = state.find("service", { by: "name", name: service });
    if (!protectsData(state, user?.spec ?? { annotations: { labels: {} } })) return [];
    return { name: path, hostname, risk: nameRisk("drop", service, target) };
  });
}

export function denyUncompared(
  { acceptedRisks = [], hasComparedCopies }: Consent = {},
  list: () => readonly Left[],
): { readonly status: "failed-precondition"; readonly finding: Finding } | undefined {
  const open = !hasComparedCopies && list().find(({ risk }) => !acceptedRisks.includes(risk));
  if (!open) return undefined;
  const { hostname, name, risk } = open;
  const finding: Finding = {
    code: "copies-not-compared",
    severity: "error",
    subject: name,
    reason: `the protected data in ${name} on ${hostname} would be given up for a copy that has not been compared with it`,
    remedy: "make this change with a current swarmctl, which compares the copies",
    risk,
  };
  return { status: "failed-precondition", finding };
}
