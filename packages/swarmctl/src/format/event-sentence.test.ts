import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { toEventSentence } from "./event-sentence.ts";

const state = (name: string) => ({ changes: { "updatestate.new": name } });
const scaled = { changes: { "replicas.old": "1", "replicas.new": "3" } };

test.each<[string, string, object, string]>([
  ["service", "1 replica", { action: "create", author: "al" }, "al created service web"],
  ["service", "", { author: "al", ...state("rollback_started") }, "al rolled back web"],
  ["service", "changed: replicas", scaled, "The swarm scaled web from 1 to 3 replicas"],
  [
    "service",
    "changed: env, replicas",
    { author: "al", ...scaled },
    "al updated web | Changed: env, replicas",
  ],
  [
    "service",
    "2 replicas, update paused",
    state("paused"),
    "The update of web was paused | Update paused",
  ],
  ["task", "RUNNING on n1", {}, "Task web is running on n1"],
  ["task", "FAILED on n1 (desired SHUTDOWN): 100% full", {}, "Task web failed on n1 | 100% full"],
  [
    "task",
    "RUNNING on n1 without the current data",
    {},
    "Task web is running on n1 | Without the current data",
  ],
  ["task", "PREPARING on n1 (desired RUNNING)", {}, "routine"],
  ["task", "RUNNING on n1 (desired SHUTDOWN)", {}, "routine"],
  ["node", "MANAGER READY ACTIVE, changed: mesh-callers", {}, "routine"],
  ["node", "WORKER DOWN ACTIVE", { changes: { "state.new": "down" } }, "Node web is down"],
  ["node", "", { author: "al", changes: { "availability.new": "drain" } }, "al drained node web"],
  [
    "node",
    "WORKER READY ACTIVE (pressure: disk)",
    {},
    "Node web reported a problem | Pressure: disk",
  ],
  ["backup", "failed: 100% full", {}, "Backups of web: failed: 100% full"],
  ["backup", "restore of a1 done", {}, "The restore of web finished | Backup a1"],
  ["backup", "saved a1 (0 bytes)", {}, "A backup of web was saved | 0 B"],
  ["constructor", "", { action: "remove" }, "Constructor web was removed"],
])("%s: %s", (kind, message, parts, expected) => {
  const event = { kind, message, action: "update", nodeName: "n1", ...parts };
  const { after, before, detail, isRoutine } = toEventSentence(
    getCodec("SwarmEvent").create(event),
  );
  expect(isRoutine ? "routine" : `${before}web${after}${detail && ` | ${detail}`}`).toBe(expected);
});
