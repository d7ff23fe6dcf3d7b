// Proxies requests through a manager's control socket with swarmd's own client, and abandons them at random points.
// Arguments: socket, node ID, seed, number of calls. Prints how the calls ended, as JSON.
import { setImmediate, setTimeout } from "node:timers/promises";
import { getCodec, services } from "../../../packages/proto/src/index.ts";
import { createPrng, type Prng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { usagePathPrefix } from "../../../packages/swarmd/src/core/usage/usage.ts";
import { RpcClient } from "../../../packages/swarmd/src/shell/grpc/client/client.ts";

const callers = 4;
const [socket, nodeId = "", seed, count] = process.argv.slice(2);
const client = new RpcClient(`unix:${socket}`, { kind: "local" });
const requests = getCodec("EngineRequest");
const ends = { answered: 0, refused: 0, canceled: 0 };

async function call(prng: Prng): Promise<void> {
  const abort = new AbortController();
  const { RequestExchange } = services.EngineRelay;
  const { send, responses } = await client.converse(RequestExchange, abort.signal);
  const ended = Array.fromAsync(responses).then(
    () => "answered" as const,
    () => (abort.signal.aborted ? "canceled" : "refused"),
  );
  // The manager refuses an unknown node at once, while the request is still being sent.
  const head = { nodeId: prng() < 0.3 ? "unknown" : nodeId, method: "GET", path: usagePathPrefix };
  await send(requests.create({ head }));
  for (let left = prng() * 40; left > 1; left -= 1) {
    await send(requests.create({ data: new Uint8Array(2 ** Math.floor(prng() * 16)) }));
    if (prng() < 0.3) await (prng() < 0.7 ? setImmediate() : setTimeout(1));
  }
  if (prng() < 0.6) abort.abort();
  else await send(requests.create({ end: {} }));
  const end = await ended;
  ends[end] += 1;
}

await Promise.all(
  Array.from({ length: callers }, async (_, caller) => {
    const prng = createPrng(Number(seed) * callers + caller);
    for (let made = 0; made < Number(count); made += callers) await call(prng);
  }),
);
client.close();
process.stdout.write(JSON.stringify(ends));
