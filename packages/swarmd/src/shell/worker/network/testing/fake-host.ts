// Runs the code that configures the kernel against fake tools. It runs in a child process whose PATH has no real
// network tool, so that not even a round that outlives its test can change this machine.
import { type ChildProcess, execFileSync, fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { makeTempDir } from "../../../manager/raft/testing/temp-dir.ts";
import type { WantedNetworks } from "../kernel-networks.ts";
import { namespacesDirectory } from "../kernel-tools.ts";
import type { Round } from "./fake-host-process.ts";

const fakedTools = [
  "ip",
  "bridge",
  "nft",
  "sysctl",
  "conntrack",
  "iptables",
  "iptables-restore",
  "wg",
];

/** A call is the tool's name, its arguments and its input, on one line. */
const fakeTool = `#!/bin/sh
call="\${0##*/} $*"
case $call in *" -" | *restore* | *syncconf*) while read -r line; do call="$call; $line"; done ;; esac
printf '%s\\n' "$call" >> "$HOME/calls"
. "$HOME/behavior"
`;

/** Shell commands, by a pattern for the start of a call. Other calls succeed without output. */
export type Behavior = Readonly<Record<string, string>>;

export class FakeHost {
  readonly #directory = makeTempDir();
  readonly #process: ChildProcess;
  readonly #exited: Promise<readonly unknown[]>;

  constructor() {
    const { path } = this.#directory;
    const bin = join(path, "bin");
    mkdirSync(bin);
    const script = { mode: 0o755 };
    for (const tool of fakedTools) writeFileSync(join(bin, tool), fakeTool, script);
    writeFileSync(join(bin, "nsenter"), '#!/bin/sh\nshift 2\nexec "$@"\n', script);
    const harmless = "for name in sh cat cksum sed sort; do command -v $name; done";
    for (const file of execFileSync("sh", ["-c", harmless], { encoding: "utf8" })
      .trim()
      .split("\n")) {
      symlinkSync(file, join(bin, file.replace(/.*\//, "")));
    }
    this.behave({});
    this.#process = fork(new URL("fake-host-process.ts", import.meta.url), {
      execArgv: [
        "--conditions=@swarmkit/source",
        `--import=${new URL("fake-host-hooks.ts", import.meta.url)}`,
      ],
      env: { PATH: bin, HOME: path },
      serialization: "advanced",
    });
    this.#exited = once(this.#process, "exit");
  }

  /** Replaces the tools' behavior, and forgets their calls. */
  behave(behavior: Behavior): void {
    const cases = Object.entries(behavior).map(
      ([pattern, commands]) => `"${pattern.replaceAll("*", '"*"')}"*) ${commands} ;;`,
    );
    writeFileSync(
      join(this.#directory.path, "behavior"),
      `case $call in\n${cases.join("\n")}\nesac\n`,
    );
    writeFileSync(join(this.#directory.path, "calls"), "");
  }

  calls(): string {
    return readFileSync(join(this.#directory.path, "calls"), "utf8");
  }

  /** Returns a namespace name that resolves to a file of this host, because swarmd holds its namespaces open. */
  addNamespace(name: string): string {
    const path = join(this.#directory.path, name);
    writeFileSync(path, "");
    return relative(namespacesDirectory, path);
  }

  /** Runs one round: for a new desired state, or else the retry of a failed round. */
  async reconcile(wanted?: WantedNetworks): Promise<Round> {
    this.#process.send({ wanted });
    const [round] = await Promise.race([once(this.#process, "message"), this.#exited]);
    if (typeof round !== "object" || round === null) throw new Error("the fake host has exited");
    return round;
  }

  async close(): Promise<void> {
    this.#process.kill();
    await this.#exited;
    this.#directory.remove();
  }
}
