import { expect, test } from "vitest";
import { surveyHost } from "../../testing/fake-hosts.ts";
import { readReach } from "./reachability.ts";
import { changeNodesStep } from "./steps.ts";
import { startStep } from "./swarmd-steps.ts";

test("settings are sent on standard input, never in the script", () => {
  const settings = Buffer.from("join-token = SWMTKN-1-x\n");
  const health = { level: "worker", settles: true } as const;
  const { input, script } = startStep({ settings, replacedDigest: "", isMember: false, health });
  expect(input).toEqual(settings);
  expect(script).not.toContain("SWMTKN");
});

test("nodes with the same changes are updated by one command", () => {
  const zone = new Map([["zone", "a b"]]);
  const { script } = changeNodesStep([
    { nodeId: "n1", labels: zone },
    { nodeId: "n2", role: "manager", labels: new Map() },
    { nodeId: "n3", labels: zone },
  ]);
  expect(script.split("\n").filter((line) => line.startsWith("swarmctl"))).toEqual([
    "swarmctl node update --label-add 'zone=a b' n1 n3 >&2",
    "swarmctl node update --role manager n2 >&2",
  ]);
});

test("an unreachable manager is reported by the name that the user gave it", () => {
  const output = "unreached 10.0.0.2 no answer came in 5 seconds\n";
  expect(readReach(surveyHost(1), [{ name: "host-2", address: "10.0.0.2" }], output)).toMatchObject(
    [{ host: "host-1", what: "it cannot reach host-2 at 10.0.0.2, port 4242/tcp" }],
  );
});
