// A look into a running Node process through its inspector, which a signal opens.

import { waitUntil } from "../lib/base/run.ts";
import type { LocalNode } from "../lib/swarm/local-node.ts";

const openTimeoutMs = 10_000;

/** Bytes in use after everything else was collected. */
export interface Heap {
  readonly allBytes: number;
  /** The part that is what V8 has made of the program. It compiles each function anew as it is called more often. */
  readonly codeBytes: number;
}

const codeBytesExpression = `((code) => code.code_and_metadata_size + code.bytecode_and_metadata_size)(
  process.getBuiltinModule("node:v8").getHeapCodeStatistics())`;

/** The node's Node needs `--inspect-port`. */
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

/** Node says on stderr where it listens. */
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
