// Each injector in this directory starts a fault on a lab host, and returns the function that lifts it.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { runOrThrow } from "../../base/run.ts";
import { environment } from "../../base/search-path.ts";
import type { GoEngine } from "../go-engine.ts";

/** Call it once, and before the lab is destroyed. */
export type Lift = () => Promise<void>;

/** Returns the command prefix that runs a program on a host. */
export function enter({ pid }: GoEngine): readonly string[] {
  return ["nsenter", "--target", String(pid), "--mount", "--net", "--pid", "--"];
}

export async function runScript(script: string, launcher: readonly string[] = []): Promise<void> {
  const [program = "", ...words] = [...launcher, "sh", "-ec", script];
  await runOrThrow(program, words, { environment });
}

/** For faults that block processes in the kernel. The shell also runs `lift` if this process is killed. */
export async function holdInShell(
  inject: string,
  lift: string,
  launcher: readonly string[] = [],
): Promise<Lift> {
  const script = `${inject}; trap '' PIPE; echo && read -r _ || true; ${lift}`;
  const [program = "", ...words] = [...launcher, "sh", "-ec", script];
  const shell = spawn(program, words, {
    env: environment,
    detached: true,
    stdio: ["pipe", "pipe", "inherit"],
  });
  const exited = once(shell, "exit").then(([status]) => {
    if (status !== 0) throw new Error(`"${script}" exited with status ${status}`);
  });
  await Promise.race([once(shell.stdout, "data"), exited]);
  return async () => {
    shell.stdin.end();
    await exited;
  };
}
