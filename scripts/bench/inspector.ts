// Measures the heap and the event loop of a running Node process through its inspector, which SIGUSR1 activates.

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

/** The longest turn of an event loop. */
export interface LongestTurn {
  readonly delayMs: number;
  /** The main thread's CPU time, which other load on the machine does not inflate. */
  readonly cpuMs: number;
}

const watchTurnsExpression = `{
  const read = () => (({ user, system }) => [performance.now(), (user + system) / 1000])(process.threadCpuUsage());
  let last = read();
  const longest = { delayMs: 0, cpuMs: 0 };
  const timer = setInterval(() => {
    const now = read();
    longest.delayMs = Math.max(longest.delayMs, now[0] - last[0]);
    longest.cpuMs = Math.max(longest.cpuMs, now[1] - last[1]);
    last = now;
  }, 5).unref();
  globalThis.takeLongestTurn = () => (clearInterval(timer), longest);
}`;

/** Node's option that the functions of this module require. */
export const inspectorFlag = "--inspect-port=127.0.0.1:0";

export async function readHeap(node: LocalNode): Promise<Heap> {
  using inspector = await openInspector(node);
  await inspector.request("HeapProfiler.collectGarbage");
  const { usedSize } = await inspector.request("Runtime.getHeapUsage");
  const codeBytes = await evaluate<number>(inspector, codeBytesExpression);
  return { allBytes: Number(usedSize), codeBytes };
}

/** Returns the longest turn of the node's event loop while `run` is in progress. */
export async function watchTurns(node: LocalNode, run: () => Promise<void>): Promise<LongestTurn> {
  using inspector = await openInspector(node);
  await evaluate(inspector, `${watchTurnsExpression}; undefined`);
  await run();
  return await evaluate<LongestTurn>(inspector, "takeLongestTurn()");
}

interface Inspector extends Disposable {
  request(method: string, params?: object): Promise<Readonly<Record<string, unknown>>>;
}

async function openInspector(node: LocalNode): Promise<Inspector> {
  if (findInspector(node) === undefined) node.process?.kill("SIGUSR1");
  const url = await waitUntil(() => findInspector(node), {
    what: `${node.name}'s inspector to open`,
    timeoutMs: openTimeoutMs,
  });
  const socket = new WebSocket(url);
  await new Promise((done, fail) => {
    socket.addEventListener("open", done, { once: true });
    socket.addEventListener("error", fail, { once: true });
  });
  let lastId = 0;
  return {
    request: (method, params) => {
      lastId += 1;
      return request(socket, lastId, method, params);
    },
    [Symbol.dispose]: () => socket.close(),
  };
}

async function evaluate<Value>(inspector: Inspector, expression: string): Promise<Value> {
  const { result } = await inspector.request("Runtime.evaluate", {
    expression,
    returnByValue: true,
  });
  return (result as { readonly value: Value }).value;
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
