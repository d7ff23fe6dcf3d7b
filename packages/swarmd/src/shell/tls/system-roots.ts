// The CA certificates that swarmd trusts for servers outside the swarm. They are read once, on first use.
import { once } from "node:events";
import { createSecureContext, type SecureContext } from "node:tls";
import { Worker } from "node:worker_threads";

/**
 * Lists the CA certificates of Node.js and of the system, without duplicates. Reading the system's
 * is synchronous and takes 70 ms or more, so this runs in a worker thread.
 */
const listRootsScript = `
  const { getCACertificates: list } = process.getBuiltinModule("node:tls");
  const all = [...list("default"), ...list("system")];
  const distinct = new Map(all.map((pem) => [pem.replace(/\\s/g, ""), pem]));
  process.getBuiltinModule("node:worker_threads").parentPort.postMessage([...distinct.values()]);
`;

let roots: Promise<readonly string[]> | undefined;
let context: SecureContext | undefined;

export function listSystemRoots(): Promise<readonly string[]> {
  roots ??= once(new Worker(listRootsScript, { eval: true }), "message").then(
    ([list]) => list,
    (error: unknown) => {
      roots = undefined;
      throw error;
    },
  );
  return roots;
}

/** The context is shared, because parsing the certificates blocks the thread that also runs Raft. */
export async function getSystemContext(): Promise<SecureContext> {
  const ca = [...(await listSystemRoots())];
  context ??= createSecureContext({ ca });
  return context;
}
