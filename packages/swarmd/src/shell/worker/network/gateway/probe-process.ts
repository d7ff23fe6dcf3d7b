// Probes other nodes from inside an overlay network. A probe is a TCP connection to a closed port, which the other
// node's kernel refuses: the answer needs neither a running swarmd nor a particular release.
import { type ChildProcess, spawn } from "node:child_process";
import { probeIntervalMs, silentRoundsMax } from "../../../../core/network/silent-nodes.ts";
import { KernelError, nodeWithin } from "../kernel-tools.ts";

const discardPort = 9;

/** Node cannot enter a namespace, so a child opens the connections. It exits with swarmd. */
const program = `
const answered = new Set();
process.on("disconnect", () => process.exit()).on("message", (addresses) => {
  process.send([...answered]);
  answered.clear();
  for (const host of addresses) {
    const socket = require("node:net").connect({ host, port: ${discardPort}, timeout: ${probeIntervalMs * silentRoundsMax} });
    const end = (isAnswer) => { if (isAnswer) answered.add(host); socket.destroy(); };
    socket.on("connect", () => end(true)).on("timeout", () => end(false));
    socket.on("error", ({ code }) => end(code === "ECONNREFUSED"));
  }
});
`;

export class ProbeProcess {
  readonly #child: ChildProcess;
  #reply: Omit<PromiseWithResolvers<readonly string[]>, "promise"> | undefined;

  /** The process runs until `close` is called or the signal is aborted. */
  constructor(namespace: string, signal: AbortSignal) {
    this.#child = spawn(...nodeWithin(namespace, "--max-semi-space-size=1", "-e", program), {
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      signal,
    });
    this.#child
      .on("message", (addresses) => this.#reply?.resolve(addresses as readonly string[]))
      .on("error", (error) => this.#reply?.reject(error))
      .on("close", () => this.#reply?.reject(new KernelError("the probe process has exited")));
  }

  /** Sends new probes, and returns the addresses that have answered earlier ones since the last call. */
  async probe(addresses: readonly string[]): Promise<ReadonlySet<string>> {
    const reply = new Promise<readonly string[]>((resolve, reject) => {
      this.#reply = { resolve, reject };
      this.#child.send(addresses);
    });
    return new Set(await reply);
  }

  close(): void {
    this.#child.kill();
  }
}
