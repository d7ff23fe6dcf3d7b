// Reads the heap usage of a running Node process through its inspector, which SIGUSR1 activates.

import { waitUntil } from "../lib/base/run.ts";
import type { LocalNode } from "../lib/swarm/local-node.ts";

const openTimeoutMs = 10_000;

/** Bytes in use after a full garbage collection. */
export interface Heap {
  readonly allBytes: number;
  /** The part that holds compiled code. It grows as V8 recompiles frequently called functions. */
  readonly codeBytes: number;
}

const codeBytesExpression = `((code) => code.code_and_metadata_size + code.bytecode_and_metadata_size)(
  process.getBuiltinModule("node:v8").getHeapCodeStatistics())`;

/** The node must have been started with Node's `--inspect-port` option. */
export async function readHeap(node: LocalNode): Promise<Heap> {
  if (findInspector(node) === undefined) node.process?.kill("SIGUSR1");
  const url = await waitUntil(() => findInspector(node), {
    what: `${node.name}'s inspector to open`,
    timeoutMs: openTimeoutMs,
  });
  const socket = new WebSocket(url);
  try {
    await new Promise((done, fail) => {
      socket.addEventListener("open", done, { once: true });
      socket.addEventListener("error", fail, { once: true });
    });
    await request(socket, 1, "HeapProfiler.collectGarbage");
    const { usedSize } = await request(socket, 2, "Runtime.getHeapUsage");
    const { result } = await request(socket, 3, "Runtime.evaluate", {
      expression: codeBytesExpression,
    });
    return { allBytes: Number(usedSize), codeBytes: (result as { readonly value: number }).value };
  } finally {
    socket.close();
  }
}

/** Node prints the inspector's URL on stderr. */
function findInspector(node: LocalNode): string | undefined {
  return /^Debugger listening on (ws:\S+)$/m.exec(node.logOfThisRun())?.[1];
}

function request(
  socket: WebSocket,
  id: number,
  method: string,
  params: object = {},
): Promise<Readonly<Record<string, unknown>>> {
  return new Promise((resolve) => {
    const listen = ({ data }: MessageEvent): void => {
      const message = JSON.parse(String(data));
      if (message.id !== id) return;
      socket.removeEventListener("message", listen);
      resolve(message.result);
    };
    socket.addEventListener("message", listen);
    socket.send(JSON.stringify({ id, method, params }));
  });
}
