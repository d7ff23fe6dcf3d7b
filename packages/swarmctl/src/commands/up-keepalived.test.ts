import { reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { nodesStep } from "../hosts/up/steps.ts";
import type { HostAccess } from "../operations/command/host-access.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

test.each([
  [false, "", 0, "warning: keepalived was not installed"],
  [true, "vrrp", 0, "warning: keepalived was not installed"],
  [true, "", 1, "--add-protocol=vrrp"],
])(
  "up without a package source, floating IP %s, firewalld allows %j",
  async (isUsed, protocols, exitCode, text) => {
    const swarm = new FakeSwarmHosts(1, 0);
    swarm.member("m1").facts = {
      "up-lacks-keepalived": "yes",
      firewalld: `public (active)\nprotocols: ${protocols}`,
    };
    const run: HostAccess["run"] = async (target, step) => {
      if (step.script.includes("package=keepalived"))
        return { exitCode: 1, output: "", errors: "E: Unable to locate package" };
      const answer = await swarm.access.run(target, step);
      if (step !== nodesStep || !isUsed) return answer;
      const output = answer.output.replace(
        '[],"labels":{',
        `$&"${reportedLabels.floatingIp}":"{}",`,
      );
      return { ...answer, output };
    };
    const result = await runSwarmctl("up m1", { hosts: { ...swarm.access, run } });
    expect(result.stderr).toContain(text);
    expect(result.exitCode).toBe(exitCode);
  },
);
