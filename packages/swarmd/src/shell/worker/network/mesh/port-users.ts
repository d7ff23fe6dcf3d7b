import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Listener, TakenPorts } from "@swarmkit/spec/overlay";

/** Matches `tcp LISTEN 0 128 [::]:22 [::]:* users:(("sshd",pid=718,fd=3))`. Kernel sockets have no `users` field. */
const line =
  /^(tcp|udp)\s+\S+\s+\d+\s+\d+\s+(\S+):(\d+)\s+\S+(?:\s+users:\(\("([^"]*)",pid=(\d+))?/;

/**
 * Returns those of the ports (such as `22/tcp`) that have a listener. The others are source ports of outgoing
 * connections.
 */
export async function findPortUsers(ports: ReadonlySet<string>): Promise<TakenPorts> {
  if (ports.size === 0) return new Map();
  const output = await listListeners();
  if (output === undefined) return new Map([...ports].map((port) => [port, ""]));
  return readListeners(output, ports);
}

/** Returns the sockets on the ports, or none if `ss` fails. */
export async function findListeners(ports: readonly string[]): Promise<readonly Listener[]> {
  return parseListeners((await listListeners()) ?? "", new Set(ports));
}

/** Returns the first program that listens on each port. */
export function readListeners(output: string, ports: ReadonlySet<string>): TakenPorts {
  const users = new Map<string, string>();
  for (const { port, program } of parseListeners(output, ports))
    if (!users.get(port)) users.set(port, program);
  return users;
}

/** The workers of a server that each have a socket are listed once. */
export function parseListeners(output: string, ports: ReadonlySet<string>): readonly Listener[] {
  const listeners = new Map<string, Listener>();
  for (const text of output.split("\n")) {
    const [, protocol, host = "", number, name = "", pid] = line.exec(text) ?? [];
    const port = `${number}/${protocol}`;
    if (!ports.has(port)) continue;
    const address = host.replace(/%.*|[[\]]/g, "").replace(/^::ffff:(?=.*\.)/, "");
    const program = Number(pid) === process.pid ? "swarmd" : name;
    listeners.set(`${port} ${address} ${program}`, { port, address, program });
  }
  return [...listeners.values()];
}

/** Returns undefined if `ss` fails. */
function listListeners(): Promise<string | undefined> {
  const options = { maxBuffer: 64 * 1024 * 1024, timeout: 10_000 };
  const listing = promisify(execFile)("ss", ["-Hlntup"], options);
  return listing.then(({ stdout }) => stdout).catch(() => undefined);
}
