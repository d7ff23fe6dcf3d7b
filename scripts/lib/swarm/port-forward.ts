// A running `swarmctl port-forward`.
import { spawn } from "node:child_process";
import { waitUntil } from "../base/run.ts";
import { toSwarmctlCommand } from "./local-swarm.ts";

export interface PortForward {
  /** The local ports, in the order of the command line. */
  readonly ports: readonly number[];
  readonly exited: Promise<number | null>;
  stderr(): string;
  /** Presses Ctrl-C. */
  stop(): void;
}

/** Resolves when the command listens, and rejects with its exit code and error if it does not. */
export async function startPortForward(
  line: string,
  more: NodeJS.ProcessEnv = {},
  launcher: readonly string[] = [],
): Promise<PortForward> {
  const { environment, words } = toSwarmctlCommand(["port-forward", ...line.split(" ")]);
  const [program = "", ...rest] = [...launcher, process.execPath, ...words];
  const child = spawn(program, rest, { env: { ...environment, ...more } });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    child[name].on("data", (chunk: Buffer) => {
      output[name] += chunk;
    });
  }
  let status: number | null | undefined;
  const exited = new Promise<number | null>((resolve) => child.once("close", resolve));
  void exited.then((code) => {
    status = code;
  });
  const stop = (): void => void child.kill("SIGINT");
  const check = (): true | undefined => output.stdout !== "" || status !== undefined || undefined;
  await waitUntil(check, { what: "port-forward to listen", timeoutMs: 60_000 }).catch(stop);
  if (output.stdout === "") throw new Error(`exit code ${await exited}: ${output.stderr}`);
  const ports = [...output.stdout.matchAll(/:(\d+) to /g)].map(([, port]) => Number(port));
  return { ports, exited, stderr: () => output.stderr, stop };
}
