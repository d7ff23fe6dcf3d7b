// Bytes that nobody should send, to every port of a manager. What is sent follows from the seed;
// SWARMKIT_TEST_SEED draws others, and SWARMKIT_TEST_ATTACKS more.
import { once } from "node:events";
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect as connectHttp2,
  constants,
} from "node:http2";
import { connect as connectTls } from "node:tls";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { status } from "@grpc/grpc-js";
import { services } from "@swarmkit/proto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createPrng } from "../../../core/lib/prng.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { unauthenticatedLimits } from "../../grpc/server/create-server.ts";
import { connectionBytesMax } from "../../grpc/server/request-budget.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { Draw } from "../testing/hostile-bytes.ts";
import { HostileCaller, type Target } from "../testing/hostile-caller.ts";
import { RealManagers } from "../testing/real-managers.ts";

const seed = Number(process.env["SWARMKIT_TEST_SEED"] ?? 20_260_101);
const attacksMax = Number(process.env["SWARMKIT_TEST_ATTACKS"] ?? 200);
const atOnce = 8;
/** Caches fill, and V8 keeps what it has compiled. */
const growthBytesMax = 4 * 1024 * 1024;

let swarm: RealManagers;
let target: Target;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap();
  const nodeId = await swarm.addWorker();
  const { address, flags } = swarm.first;
  target = {
    port: Number(address.split(":")[1]),
    socketPath: flags.listenControlApi,
    rootPem: swarm.authority.certificatePem,
    identities: [undefined, swarm.leaf({ nodeId }), swarm.leaf({ role: "swarm-manager" })],
  };
});
afterAll(() => swarm.stop());

test(
  "a manager survives arbitrary input, and stores none of it",
  async () => {
    await attack(0, attacksMax / 2);
    const before = heapBytes();
    await attack(attacksMax / 2, attacksMax);
    expect(heapBytes() - before).toBeLessThan(growthBytesMax);
    expect(swarm.first.fatal).toEqual([]);
    // It still does what it is there for.
    const client = new RpcClient(swarm.first.address, swarm.asCaller());
    const root = await client.call(services.CA.GetRootCACertificate, {}, { timeoutMs: 10_000 });
    expect(Buffer.from(root.certificate).toString()).toBe(target.rootPem);
    client.close();
  },
  60_000 + attacksMax * 100,
);

test("a member's endless requests cannot exceed its memory budget", async () => {
  const session = await dial(target.identities[1]);
  const begun = Buffer.alloc(4 * 1024 * 1024);
  begun.writeUInt32BE(begun.length, 1);
  const count = connectionBytesMax / begun.length + 1;
  const codes = Array.from({ length: count }, async () => {
    const stream = startCall(session, services.Dispatcher.UpdateTaskStatus.path);
    stream.on("error", () => undefined).write(begun);
    await new Promise((resolve) => stream.once("close", resolve));
    return stream.rstCode;
  });
  // One has to go, so that the others have room.
  expect(await Promise.race(codes)).toBe(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  session.destroy();
  await Promise.all(codes);
});

test("an unauthenticated peer is limited in concurrent calls and request size", async () => {
  const session = await dial(undefined);
  expect(session.remoteSettings.maxConcurrentStreams).toBe(unauthenticatedLimits.streamsMax);
  const stream = startCall(session, services.CA.GetRootCACertificate.path);
  const header = Buffer.alloc(5);
  header.writeUInt32BE(unauthenticatedLimits.messageBytesMax + 1, 1);
  stream.write(header);
  const [headers] = await once(stream, "response");
  expect(headers["grpc-status"]).toBe(`${status.RESOURCE_EXHAUSTED}`);
  session.destroy();
});

async function dial(identity: ServerIdentity | undefined): Promise<ClientHttp2Session> {
  const own = identity && { cert: identity.certificatePem, key: identity.keyPem };
  const { port, rootPem: ca } = target;
  const options = { port, host: "127.0.0.1", ca, servername: "swarm-manager", ...own };
  const socket = connectTls({ ...options, ALPNProtocols: ["h2"] });
  const session = connectHttp2("http://localhost", { createConnection: () => socket });
  await once(session, "remoteSettings");
  return session;
}

function startCall(session: ClientHttp2Session, path: string): ClientHttp2Stream {
  const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
  return session.request({ ...headers, te: "trailers" }).resume();
}

/** Each attack has its own random numbers: how they overlap changes none. */
async function attack(from: number, to: number): Promise<void> {
  let next = from;
  const work = async (): Promise<void> => {
    while (next < to) {
      const draw = new Draw(createPrng(seed + next));
      next += 1;
      await new HostileCaller(target, draw).attack();
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
}

function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");
