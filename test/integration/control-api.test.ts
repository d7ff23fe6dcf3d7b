import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { getCodec, services } from "../../packages/proto/src/index.ts";
import { RpcClient } from "../../packages/swarmd/src/shell/grpc/client/client.ts";
import { RealManagers } from "../../packages/swarmd/src/shell/manager/testing/real-managers.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { compareAnswers } from "../lib/compare/control-comparison.ts";
import { controlReasons, findControlReason } from "../lib/compare/control-reasons.ts";

const title = "the Control API compared with Go SwarmKit's";

let engine: GoEngine;
let swarm: RealManagers;
let client: RpcClient;
const leaving = new AbortController();

describe.runIf(hasGoEngine("control-api.test.ts"))(title, () => {
  beforeAll(async () => {
    engine = new GoEngine();
    await engine.start();
    await engine.initSwarm();
    swarm = await RealManagers.bootstrap();
    // As the engine's own agent has.
    client = new RpcClient(swarm.first.socket, { kind: "local" });
    const request = getCodec("SessionRequest").create({ description: { hostname: "manager" } });
    const { Heartbeat, Session } = services.Dispatcher;
    const { value } = await client.stream(Session, request, leaving.signal).next();
    const sessionId = value?.sessionId ?? "";
    // Without heartbeats the node would be marked as down in the middle of a slow comparison.
    const beat = () => client.call(Heartbeat, { sessionId }, { timeoutMs: 60_000 });
    const timer = setInterval(() => void beat().catch(() => undefined), 4000);
    leaving.signal.addEventListener("abort", () => clearInterval(timer));
  });
  afterAll(async () => {
    leaving.abort();
    client?.close();
    await swarm?.stop();
    await engine?.destroy();
  });

  test("gives the same responses, except for the listed differences", async () => {
    const theirs = engine.controlSocketPath;
    const ours = swarm.first.flags.listenControlApi;
    const differences = await compareAnswers({ theirs, ours });
    const reasons = differences.map(findControlReason);
    expect(differences.filter((_, position) => reasons[position] === undefined)).toEqual([]);
    expect(controlReasons.filter((reason) => !reasons.includes(reason))).toEqual([]);
  });
});
