// Opens DNS sockets inside a network namespace. Node cannot enter a namespace, so a child process binds the sockets and
// passes them back.
import { spawn } from "node:child_process";
import type { Socket } from "node:dgram";
import { readdir, readFile, stat } from "node:fs/promises";
import type { Server } from "node:net";
import type { Millis } from "../../../../core/lib/time.ts";
import { KernelError, namespacesDirectory, nodeWithin } from "../kernel-tools.ts";

const dnsPort = 53;
const childTimeoutMs: Millis = 20_000;
/** Linux grants no more than twice `net.core.rmem_max`. */
const receiveBufferBytes = 1024 * 1024;

export interface InsideSockets {
  readonly udp: Socket;
  readonly tcp: Server;
}

/** Part of the child's command line in every release. */
const signature = 'process.send("udp", udp';

/**
 * The child must not outlive swarmd with the port, so it exits when its channel closes. It must not consume a query either,
 * so it never returns to its event loop once the UDP socket is bound: after the parent's message no other handle is in
 * flight, and the send is synchronous.
 */
const program = `
const [, address, port] = process.argv;
const fail = (error) => { process.stderr.write(error.message); process.exit(1); };
if (!process.connected) process.exit(1);
process.on("disconnect", () => process.exit(1));
setTimeout(() => fail(new Error("timed out")), ${childTimeoutMs});
const tcp = require("node:net").createServer().on("error", fail);
tcp.listen(Number(port), address, () => process.send("tcp", tcp));
process.once("message", () => {
  const udp = require("node:dgram").createSocket(address.includes(":") ? "udp6" : "udp4");
  udp.on("error", fail).bind(Number(port), address, () => { ${signature}); process.exit(0); });
});
`;

/** Listens for DNS on an address of a namespace. */
export async function bindInside(
  namespace: string,
  address: string,
  port: number = dnsPort,
): Promise<InsideSockets> {
  try {
    return await bindByChild(namespace, address, port);
  } catch (error) {
    if (port !== dnsPort || !String(error).includes("EADDRINUSE")) throw error;
    await killOrphans(namespace);
    return await bindByChild(namespace, address, port);
  }
}

function bindByChild(namespace: string, address: string, port: number): Promise<InsideSockets> {
  const child = spawn(...nodeWithin(namespace, "-e", program, address, String(port)), {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
  });
  const errors: Buffer[] = [];
  child.stderr?.on("data", (chunk: Buffer) => errors.push(chunk));
  let tcp: Server | undefined;
  return new Promise((resolve, reject) => {
    child.on("message", (kind, handle) => {
      if (kind === "tcp") {
        tcp = handle as Server;
        child.send("next", () => undefined);
      } else if (tcp !== undefined) {
        const udp = handle as Socket;
        udp.setRecvBufferSize(receiveBufferBytes);
        resolve({ udp, tcp });
      }
    });
    child.once("error", reject);
    child.once("close", (status) => {
      if (status === 0) return;
      tcp?.close();
      const reason = Buffer.concat(errors).toString("utf8").trim().split("\n")[0];
      const why = reason || `exit status ${status}`;
      reject(new KernelError(`cannot serve DNS in namespace ${namespace}: ${why}`));
    });
  });
}

/** The children of earlier releases could outlive a killed swarmd, and hold the port until the next reboot. */
async function killOrphans(namespace: string): Promise<void> {
  const wanted = await stat(`${namespacesDirectory}/${namespace}`);
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    try {
      const { dev, ino } = await stat(`/proc/${pid}/ns/net`);
      if (dev !== wanted.dev || ino !== wanted.ino) continue;
      const command = await readFile(`/proc/${pid}/cmdline`, "utf8");
      if (command.includes(signature)) process.kill(Number(pid), "SIGKILL");
    } catch {
      // The process has exited.
    }
  }
}
