// Starts the mock upstream DNS servers in dns-upstream-program.ts.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

const program = join(import.meta.dirname, "dns-upstream-program.ts");

/** `launcher` enters a network namespace that has the addresses. The caller kills the process. */
export async function startUpstream(
  launcher: readonly string[],
  addresses: readonly string[],
): Promise<ChildProcess> {
  const words = ["--pdeathsig", "KILL", ...launcher, process.execPath, program, ...addresses];
  const child = spawn("setpriv", words, { stdio: ["ignore", "pipe", "inherit"] });
  await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
  if (child.exitCode !== null) throw new Error(`cannot start DNS servers on ${addresses}`);
  return child;
}
