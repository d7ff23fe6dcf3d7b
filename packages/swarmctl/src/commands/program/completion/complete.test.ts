import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { describe, expect, test } from "vitest";
import { completionScripts } from "../../../format/completion-scripts.ts";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { fakeCluster } from "../../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../../testing/run-swarmctl.ts";

const handlers = fakeCluster({
  nodes: [aNode("alpha"), aNode("beta")],
  services: [aService("web"), aService("worker")],
  tasks: [aTask("web", 1), aTask("web", 2, { desiredState: "SHUTDOWN" })],
  secrets: [{ id: "s1", spec: { annotations: { name: "cert" } } }],
  networks: [{ id: "n1", spec: { annotations: { name: "front" } } }],
});

/** The candidates without their descriptions. `_` stands for a word that is not begun yet. */
async function candidates(line: string): Promise<readonly string[]> {
  const { stdout, exitCode, stderr } = await runSwarmctl(`__complete ${line.replace(/_$/, "''")}`, {
    handlers,
  });
  expect([exitCode, stderr]).toEqual([0, ""]);
  return stdout.split("\n").flatMap((text) => (text === "" ? [] : [text.split("\t")[0] ?? ""]));
}

const firstWords: readonly string[] = [
  "backup",
  "cluster",
  "config",
  "context",
  "gateway",
  "route",
  "certificate",
  "image",
  "job",
  "login-rule",
  "network",
  "node",
  "node-group",
  "notify",
  "secret",
  "service",
  "stack",
  "task",
  "user",
  "volume",
  "deploy",
  "exec",
  "logs",
  "ps",
  "restart",
  "rollback",
  "run",
  "start",
  "stop",
  "audit",
  "completion",
  "doctor",
  "down",
  "events",
  "login",
  "logout",
  "port-forward",
  "status",
  "top",
  "up",
  "version",
  "web",
  "whoami",
];

describe("argument completion", () => {
  test.each([
    ["_", [...firstWords]],
    ["se", ["secret", "service"]],
    ["svc r", ["rebalance", "remove", "resume", "rollback", "run"]],
    ["task _", ["cp", "debug", "exec", "inspect", "logs", "ls", "remove", "stats", "why"]],
    ["-n node in", ["inspect"]],
    ["cluster sn", ["snapshot"]],
    ["cluster snapshot _", ["save"]],
    ["cluster snapshot save --fo", ["--format", "--force"]],
    ["cluster snapshot save file _", []],
    ["completion _", ["bash", "zsh", "fish"]],
    ["node drain _", ["alpha", "beta"]],
    ["node drain a", ["alpha"]],
    ["node drain node", ["nodealphaid", "nodebetaid"]],
    ["node pause alpha _", ["alpha", "beta"]],
    ["task why web.1 _", []],
    ["service rm web _", ["web", "worker"]],
    ["service inspect we", ["web"]],
    ["web _", ["disable", "enable", "link", "serve"]],
    ["web --re", ["--read-only"]],
    ["web enable --ro", ["--route"]],
    ["task inspect _", ["web.1", "taskweb2"]],
    ["task why taskw", ["taskweb2", "taskweb1"]],
    ["events --kind se", ["secret", "service"]],
    ["events --kind task,no", ["task,node"]],
    ["events --kind=task,no", ["--kind=task,node"]],
    ["service scale w", ["web", "worker"]],
    ["node ps b", ["beta"]],
    ["cluster join-token _", ["worker", "manager"]],
    ["service update web --update-order _", ["stop-first", "start-first"]],
    [
      "service update web --update-order=st",
      ["--update-order=stop-first", "--update-order=start-first"],
    ],
    ["service create --network _", ["front"]],
    ["service create --secret c", ["cert"]],
    ["service update web --rm-secret c", ["cert"]],
    ["secret rm _", ["cert"]],
    ["secret create x --template-driver _", ["golang"]],
    ["service create --name x _", []],
    ["service create --restart-max-a", ["--restart-max-attempts"]],
    ["node ls --s", ["--socket"]],
    ["nonsense _", []],
    ["node nonsense _", []],
    ["node node _", []],
    ["node ls --nonsense=x _", []],
  ])("%s", async (line, expected) => {
    expect(await candidates(line)).toEqual(expected);
  });

  test("candidates come with descriptions", async () => {
    const { stdout } = await runSwarmctl("__complete service inspect w", { handlers });
    expect(stdout).toBe("web\tbusybox:1.36\nworker\tbusybox:1.36\n");
  });

  test("nothing is printed when no manager responds", async () => {
    const run = await runSwarmctl("__complete node drain ''", { handlers: {} });
    expect(run).toMatchObject({ stdout: "", stderr: "", exitCode: 0 });
  });

  test("the socket given on the command line is used", async () => {
    const { socketPath } = await runSwarmctl("__complete -s x.sock node drain ''", { handlers });
    expect(socketPath).toBe("x.sock");
  });
});

test.each([
  ["service ls --filter mode=gl", ["mode=global", "mode=global-job"]],
  ["node ls -f=r", ["-f=role=manager", "-f=role=worker"]],
  ["secret ls -f _", ["id=", "label=", "name="]],
])("%s: completes filter keys, and their enumerated values", async (line, expected) => {
  expect(await candidates(line)).toEqual(expected);
});

test("swarmctl's flags are not completed after a service's image", async () => {
  expect(await candidates("service create -p 80 --restart-max-a")).toEqual([
    "--restart-max-attempts",
  ]);
  expect(await candidates("service create -p 80 nginx --restart-max-a")).toEqual([]);
});

describe("completion scripts", () => {
  test.each(Object.keys(completionScripts))("%s is printed", async (shell) => {
    const { stdout, exitCode } = await runSwarmctl(`completion ${shell}`);
    expect(exitCode).toBe(0);
    expect(stdout).toBe(completionScripts[shell]);
  });

  test.each([
    ["swarmctl node drain al", "node drain al", ["alpha"]],
    ["swarmctl node ", "node ", ["alpha"]],
    ["swarmctl svc update --format=j", "svc update --format=j", ["json"]],
  ])("bash completes %s", (line, asked, expected) => {
    const directory = mkdtempSync(join(tmpdir(), "swarmctl-"));
    const program = join(directory, "swarmctl");
    const answer = line.includes("=") ? "--format=json" : "alpha";
    writeFileSync(
      program,
      `#!/bin/sh\nshift\nlast=; for word; do asked="$asked$sep$word"; sep=' '; done\n` +
        `[ "$asked" = "${asked}" ] && printf '%s\\tdescription\\n' '${answer}'\n`,
    );
    chmodSync(program, 0o755);
    // Bash splits at = as well, and so does COMP_WORDS.
    const words = line.split(/(?==)|(?<==)| /);
    const script = `${completionScripts["bash"]}
COMP_LINE='${line}' COMP_POINT=${line.length} COMP_CWORD=${words.length - 1}
COMP_WORDBREAKS=$' \\t\\n"=:'
COMP_WORDS=(${words.map((word) => `'${word}'`).join(" ")})
_swarmctl
printf '%s\\n' "\${COMPREPLY[@]}"`;
    const path = `${directory}${delimiter}${process.env["PATH"]}`;
    const output = execFileSync("bash", ["--norc", "-c", script], {
      stdio: ["ignore", "pipe", "inherit"],
      env: { PATH: path },
      encoding: "utf8",
    });
    rmSync(directory, { recursive: true });
    expect(output.trim().split("\n")).toEqual(expected);
  });
});
