import { expect, test } from "vitest";
import { type Candidate, chooseManagers } from "./choose-managers.ts";

/** `a1` is host 1 in zone a; `+` says that it is a manager, `-` a worker, `*` that it is one already. */
function candidates(text: string): readonly Candidate[] {
  return text.split(" ").map((word) => ({
    name: word.slice(0, 2),
    zone: word[0],
    role: word.includes("+") ? "manager" : word.includes("-") ? "worker" : undefined,
    isManager: word.includes("*"),
  }));
}

test.each([
  ["a1", undefined, 0, "a1"],
  ["a1 a2", undefined, 0, "a1"],
  ["a1 a2 a3 a4", undefined, 0, "a1 a2 a3"],
  ["a1 a2 a3 b4 b5 c6", undefined, 0, "a1 b4 c6"],
  ["a1 a2 a3 b4 b5 c6", 5, 0, "a1 b4 c6 a2 b5"],
  ["a1 a2 a3 a4", 1, 0, "a1"],
  ["a1 a2+ a3 a4", undefined, 0, "a2"],
  ["a1 a2+ a3 b4", 3, 0, "a2 b4 a1"],
  ["a1- a2- a3 a4", undefined, 0, "a3"],
  // A run that was cut off behind its first manager is completed.
  ["a1 b2* c3 a4", undefined, 0, "b2 a1 c3"],
  ["a1* a2* a3* a4* b5", undefined, 0, "a1 a2 a3 a4"],
  ["a1* a2* a3* a4", 1, 0, "a1"],
  // New hosts for a swarm that has its managers elsewhere, too.
  ["a1* a2 a3 a4", undefined, 2, "a1"],
  ["a1* a2 a3 a4", 5, 2, "a1 a2 a3"],
] as const)(
  "hosts %s, with %s managers wanted and %s elsewhere, get the managers %s",
  (text, count, others, names) => {
    expect([...chooseManagers(candidates(text), { count, others })].join(" ")).toBe(names);
  },
);
