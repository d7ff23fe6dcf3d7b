// Other nodes list a manager as soon as it joins the Raft group, and a script may use its control socket right then.
import { once } from "node:events";
import { existsSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { services } from "@swarmkit/proto";
import { expect, onTestFinished, test } from "vitest";
import { RpcClient } from "../grpc/client/client.ts";
import { makeTempDir } from "./raft/testing/temp-dir.ts";
import { createManager, RealManagers } from "./testing/real-managers.ts";

/** Creates a manager that reaches its swarm through a TCP proxy, so that a test can step in before the Raft join. */
async function aJoiningManager() {
  const swarm = await RealManagers.bootstrap();
  const directory = makeTempDir();
  const [host, port] = swarm.first.address.split(":");
  const forward = (socket: Socket) => {
    const leader = connect(Number(port), host).on("error", () => socket.destroy());
    socket.on("error", () => leader.destroy());
    socket.pipe(leader).pipe(socket);
  };
  const proxy = createServer(forward).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const join = { address, token: swarm.clusterInit.joinTokens.manager };
  const { manager, flags, stateDir } = await createManager({ path: directory.path, join });
  onTestFinished(async () => {
    await manager.stop();
    await stateDir.close();
    proxy.close();
    await swarm.stop();
    directory.remove();
  });
  proxy.off("connection", forward);
  const started = manager.start();
  started.catch(() => undefined);
  const [joinConnection] = await once(proxy, "connection");
  proxy.on("connection", forward);
  return { manager, started, path: flags.listenControlApi, resume: () => forward(joinConnection) };
}

test("calls that arrive before a manager joins the Raft group are answered once it serves", async () => {
  const { started, path, resume } = await aJoiningManager();
  const client = new RpcClient(`unix:${path}`, { kind: "local" });
  onTestFinished(() => client.close());
  const existedBeforeJoin = existsSync(path);
  const options = { timeoutMs: 10_000 };
  const answers = Promise.all([
    client.call(services.Health.Check, { service: "ControlAPI" }, options),
    client.call(services.Control.ListNodes, {}, options),
  ]);
  answers.catch(() => undefined);
  resume();
  await started;
  expect(existedBeforeJoin).toBe(true);
  expect(await answers).toMatchObject([{ status: "SERVING" }, { nodes: [{}, {}] }]);
});

test("a manager that stops before it serves disconnects the waiting clients", async () => {
  const { manager, path, resume } = await aJoiningManager();
  const client = connect(path).resume();
  await once(client, "connect");
  const closed = once(client, "close");
  await manager.stop();
  resume();
  await closed;
  expect(existsSync(path)).toBe(false);
});

test("a manager that fails to start removes its control socket", async () => {
  const swarm = await RealManagers.bootstrap();
  const directory = makeTempDir();
  const join = { address: swarm.first.address, token: swarm.clusterInit.joinTokens.worker };
  const { manager, flags, stateDir } = await createManager({ path: directory.path, join });
  onTestFinished(async () => {
    await manager.stop();
    await stateDir.close();
    await swarm.stop();
    directory.remove();
  });
  await expect(manager.start()).rejects.toMatchObject({ code: "join-failed" });
  expect(existsSync(flags.listenControlApi)).toBe(false);
});
