import { expect, test } from "vitest";
import { noHosts, surveyHost } from "../../testing/fake-hosts.ts";
import { planUp } from "../up/plan.ts";
import { nodesStep } from "../up/steps.ts";
import { UpRun } from "./carry-out.ts";
import { Progress } from "./progress.ts";

const silence = { isTerminal: false, write: async () => undefined };

test("managers that run start anew one after the other, each when the others are back", async () => {
  const names = ["host-1", "host-2", "host-3"];
  /** Hosts whose swarmd does not answer yet, with how many questions it will still miss. */
  const away = new Map<string, number>();
  const restarts: string[] = [];
  const run: typeof noHosts.run = async ({ host }, step) => {
    if (step.script.includes("systemctl restart")) {
      restarts.push(`${host}${away.size === 0 ? "" : ` while ${[...away.keys()]} was away`}`);
      away.set(host, 2);
      return { exitCode: 0, output: "", errors: "" };
    }
    const isAway = away.has(host);
    for (const [name, left] of step === nodesStep ? [...away] : []) {
      if (left > 0) away.set(name, left - 1);
      else away.delete(name);
    }
    const nodes = names.map((name) => {
      const reachability = away.has(name) ? "UNREACHABLE" : "REACHABLE";
      return { id: name, spec: { desiredRole: "MANAGER" }, managerStatus: { reachability } };
    });
    const output = nodes.map((node) => `${JSON.stringify(node)}\n`).join("");
    return isAway
      ? { exitCode: 6, output: "", errors: "not yet" }
      : { exitCode: 0, output, errors: "" };
  };
  const hosts = names.map((nodeId, index) => {
    const host = surveyHost(index + 1);
    const certificate = {
      nodeId,
      swarmId: "s",
      role: "manager",
      startsMs: 0,
      endsMs: 1e15,
    } as const;
    const facts = { ...host.facts, certificate, swarmdVersion: "0.1.0", swarmdState: "active" };
    return { ...host, facts, settings: ["log-level = debug"] };
  });
  let nowMs = 0;
  const context = {
    hosts: { ...noHosts, run },
    now: () => nowMs,
    pause: async (delayMs: number) => {
      nowMs += delayMs;
    },
    signal: new AbortController().signal,
  };
  const plan = planUp({ hosts, nodes: [], managerCount: undefined });
  const progress = new Progress(
    { tell: () => undefined, terminal: undefined, outputs: { stdout: silence, stderr: silence } },
    names.length,
  );
  const up = new UpRun(context, { plan, packages: new Map(), progress });
  await up.run();
  expect(up.failures).toEqual([]);
  expect(restarts.toSorted()).toEqual(names);
});
