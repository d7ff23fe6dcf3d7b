// Tests completion in real shells. A name from the swarm must arrive as one argument and never be executed.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { completionScripts } from "../../packages/swarmctl/src/format/completion-scripts.ts";
import { aNode } from "../../packages/swarmctl/src/testing/builders.ts";
import { fakeCluster } from "../../packages/swarmctl/src/testing/fake-cluster.ts";
import { runSwarmctl } from "../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const names = [
  "a b;$(touch ran)",
  "b`touch ran`&",
  "c'\"; touch ran #",
  "d\\ (touch ran)|x",
  "e:f=g*{1,2}!!>ran",
  "plain-1.example",
  "two words-1",
  "two words-2",
];
/** What is typed, and the argument that it has to become. */
const cases: readonly (readonly [string, string])[] = [
  ...names.slice(0, 6).map((name) => [`${name[0]}\t`, name] as const),
  ["two\\ words-2\t", "two words-2"],
];

const startOf: Readonly<Record<string, string>> = {
  bash: "bash --rcfile ./setup -i",
  zsh: "zsh -i",
  fish: "fish --no-config --init-command 'source ./setup' -i",
};
const setupOf: Readonly<Record<string, string>> = {
  bash: "PS1='ready> '",
  zsh: "PS1='ready> '; autoload -U compinit; compinit -u -D",
  fish: "function fish_prompt; echo 'ready> '; end; set fish_autosuggestion_enabled 0",
};

/** Offers what the real program offers for these nodes, and records the argument that it is run with. */
const program = `#!/bin/sh
if [ "$1" = __complete ]; then cat candidates; else printf '%s\\n' "$#:$3" >> arguments; echo recorded; fi
`;

describe.each(Object.keys(completionScripts))("%s", (shell) => {
  const programs = shell === "zsh" || shell === "fish" ? ([shell] as const) : [];
  const isPossible = hasProgramsFor(`completion in ${shell}`, ["script", ...programs]);

  test.runIf(isPossible)("quotes special characters in completions", async () => {
    const dir = makeTestDir();
    onTestFinished(() => dir.remove());
    const handlers = fakeCluster({ nodes: names.map((name) => aNode(name)) });
    const { stdout } = await runSwarmctl("__complete node inspect ''", { handlers });
    writeFileSync(join(dir.path, "candidates"), stdout);
    writeFileSync(join(dir.path, "swarmctl"), program, { mode: 0o755 });
    const setup = `${setupOf[shell]}\n${completionScripts[shell]}`;
    writeFileSync(join(dir.path, shell === "zsh" ? ".zshrc" : "setup"), setup);

    const lines = cases.map(([typed]) => `swarmctl node inspect ${typed}\r`);
    await typeInto(startOf[shell] ?? "", dir.path, lines);

    expect(existsSync(join(dir.path, "ran"))).toBe(false);
    const given = readFileSync(join(dir.path, "arguments"), "utf8").trimEnd().split("\n");
    expect(given).toEqual(cases.map(([, name]) => `3:${name}`));
  });
});

/** Types each line at a new prompt of a shell on a pseudo-terminal. */
async function typeInto(start: string, home: string, lines: readonly string[]): Promise<void> {
  const env = {
    HOME: home,
    PATH: `${home}:${process.env["PATH"]}`,
    TERM: "xterm",
    SHELL: "/bin/sh",
  };
  const command = `stty cols 200 rows 50; exec ${start}`;
  const child = spawn("script", ["--quiet", "--command", command, "/dev/null"], { cwd: home, env });
  onTestFinished(() => void child.kill("SIGKILL"));
  const waiting = [...lines, "exit\r"];
  let screen = "recorded";
  child.stdout.on("data", (bytes) => {
    screen += bytes;
    if (!/recorded.*ready> /s.test(screen)) return;
    screen = "";
    child.stdin.write(waiting.shift() ?? "");
  });
  await once(child, "exit");
}
