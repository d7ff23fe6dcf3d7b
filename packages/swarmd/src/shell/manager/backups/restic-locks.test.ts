import { hostname } from "node:os";
import { expect, test } from "vitest";
import { removeStaleLocks } from "./restic-locks.ts";

const reused = { hostname: hostname(), pid: process.pid, time: new Date().toISOString() };
const dead = { ...reused, pid: 2 ** 23 };

test.each([
  ["no lock", false, []],
  ["a dead process", true, [dead]],
  ["a reused PID", false, [dead, reused]],
  ["a reused PID in an expired lock", true, [{ ...reused, time: "2020-01-01T00:00:00Z" }]],
  ["that PID on another host", true, [{ ...reused, hostname: "elsewhere" }]],
  ["a lock that disappears", true, ["Load(<lock/0>): no such file", dead]],
  ["a damaged lock", true, ["load <lock/0>: invalid data returned", dead]],
  ["a lock that cannot be read", false, ["connection refused", dead]],
])("with %s, restic unlocks: %s", async (_, unlocks, locks) => {
  const commands = [];
  await removeStaleLocks(async ([command, ...words]) => {
    commands.push(command);
    if (command !== "cat") return locks.map((_, id) => String(id).padStart(64, "0")).join("\n");
    const lock = locks[Number(words.at(-1))];
    if (typeof lock === "string") throw new Error(lock);
    return JSON.stringify(lock);
  });
  expect(commands.includes("unlock")).toBe(unlocks);
});
