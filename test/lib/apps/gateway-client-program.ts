// The gateway's clients in tests: `MODE ROOTS HOST ADDRESS...`. Prints its result as JSON.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, get } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, credentials } from "@grpc/grpc-js";
import { WebSocket } from "ws";

const [mode = "", roots = "", host = "", ...addresses] = process.argv.slice(2);
const ca = readFileSync(roots);
const options = { ca, servername: host, headers: { host } };
const agent = new Agent({ keepAlive: true });

async function request(address: string | undefined, path: string): Promise<IncomingMessage> {
  return (await once(get({ ...options, agent, host: address, path }), "response"))[0];
}

/** Until the input ends, sends requests over keep-alive connections, and messages over one WebSocket per node. */
async function load(): Promise<unknown> {
  const result = { count: 0, failures: [] as string[] };
  const repeat = async (address: string, call: () => Promise<unknown>): Promise<void> => {
    while (!process.stdin.readableEnded) {
      await call().catch((error) => result.failures.push(`${address}: ${error}`));
      result.count += 1;
      await sleep(100);
    }
  };
  const sockets = addresses.map((address) => new WebSocket(`wss://${address}/chat`, options));
  await Promise.all(sockets.map((socket) => once(socket, "open")));
  process.stdin.resume();
  process.stdout.write("ready\n");
  const calls = addresses.map((address) =>
    repeat(address, async () => {
      const response = await request(address, "/");
      const body = await text(response);
      if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body}`);
    }),
  );
  const echoes = sockets.map((socket) =>
    repeat(socket.url, () => {
      socket.send("hello");
      return once(socket, "message", { signal: AbortSignal.timeout(20_000) });
    }),
  );
  await Promise.all([...calls, ...echoes]);
  return result;
}

/** Hangs if the proxy buffers the response. */
async function stream(): Promise<unknown> {
  const response = await request(addresses[0], "/stream");
  await once(response, "readable");
  await text(await request(addresses[0], "/finish"));
  return await text(response);
}

/** Sends each message of a bidirectional call only after the echo of the one before. */
async function grpc(): Promise<unknown> {
  const names = { "grpc.ssl_target_name_override": host, "grpc.default_authority": host };
  const client = new Client(`${addresses[0]}:443`, credentials.createSsl(ca), {
    ...names,
    "grpc.enable_http_proxy": 0,
  });
  const call = client.makeBidiStreamRequest(
    "/echo.Echo/Chat",
    (word: string) => Buffer.from(word),
    String,
  );
  const echoes: string[] = [];
  for (const word of ["one", "two"]) {
    call.write(word);
    echoes.push((await once(call, "data"))[0]);
  }
  const [status] = await once(call.end(), "status");
  return { echoes, code: status.code };
}

const modes: Record<string, () => Promise<unknown>> = { load, stream, grpc };
process.stdout.write(JSON.stringify(await modes[mode]?.()), () => process.exit(0));
