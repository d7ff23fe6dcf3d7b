import { expect, test } from "vitest";
import { planStart, type StartFacts, type StartPlan } from "./start-plan.ts";

/** A manager that has served, and has all that it needs. */
const manager: StartFacts = {
  isManager: true,
  mustBeManager: false,
  hasServed: true,
  hasLog: true,
  isJoining: false,
  hasJoinAddress: false,
  forcesNewCluster: false,
};
const worker = { ...manager, isManager: false, hasLog: false };
const promoted = { ...manager, hasLog: false, isJoining: true };

const cases: readonly (readonly [string, StartFacts, StartPlan])[] = [
  ["a manager's tasks go on first", manager, { kind: "agent-first", awaitsManager: true }],
  [
    "a node that founds or joins serves first",
    { ...manager, hasServed: false, hasLog: false },
    { kind: "manager-first" },
  ],
  [
    "a manager that goes on alone does not register with the managers of before",
    { ...manager, forcesNewCluster: true },
    { kind: "manager-first" },
  ],
  [
    "a manager without its log is refused",
    { ...manager, hasLog: false },
    { kind: "refuse", why: "lost-log" },
  ],
  [
    "a manager without its log may join again",
    { ...manager, hasLog: false, hasJoinAddress: true },
    { kind: "agent-first", awaitsManager: true },
  ],
  [
    "a node that was promoted just before runs its tasks while it joins the group",
    promoted,
    { kind: "agent-first", awaitsManager: false },
  ],
  [
    "a failure to join is told to who has named the manager",
    { ...promoted, hasJoinAddress: true },
    { kind: "agent-first", awaitsManager: true },
  ],
  ["a worker has no manager to wait for", worker, { kind: "agent-first", awaitsManager: false }],
  [
    "a worker is refused where a manager is wanted",
    { ...worker, mustBeManager: true },
    { kind: "refuse", why: "not-a-manager" },
  ],
];

test.each(cases)("%s", (_, facts, plan) => {
  expect(planStart(facts)).toEqual(plan);
});
