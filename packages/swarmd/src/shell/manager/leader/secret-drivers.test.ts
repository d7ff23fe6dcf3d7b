// A secret whose value a plugin has, from the Control API to the node that runs the task.
import { join } from "node:path";
import { getCodec, services } from "@swarmkit/proto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RpcClient } from "../../grpc/client/client.ts";
import { MockPlugin } from "../../plugins/testing/mock-plugin.ts";
import { pluginsOf, RealManagers } from "../testing/real-managers.ts";
import { SpokenWorker } from "../testing/spoken-worker.ts";

const { Control, Dispatcher } = services;
const options = { timeoutMs: 10_000 };

let swarm: RealManagers;
let control: RpcClient;
let plugin: MockPlugin;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap();
  control = new RpcClient(swarm.first.socket, { kind: "local" });
  const socketPath = join(pluginsOf(swarm.first.flags.stateDir), "vault.sock");
  plugin = await MockPlugin.listen(socketPath, (path, request) => {
    if (path === "/Plugin.Activate") return { Implements: ["secretprovider"] };
    const { TaskID } = request as { readonly TaskID: string };
    return { Value: Buffer.from(`value-for-${TaskID}`).toString("base64"), DoNotReuse: true };
  });
});
afterAll(async () => {
  plugin?.close();
  control?.close();
  await swarm.stop();
});

function secretOf(driver: string): ReturnType<typeof request> {
  return request({ spec: { annotations: { name: "key" }, driver: { name: driver } } });
}

const request = getCodec("CreateSecretRequest").create;

test("a secret whose driver has no plugin is rejected", async () => {
  const created = control.call(Control.CreateSecret, secretOf("nowhere"), options);
  await expect(created).rejects.toThrow('plugin "nowhere" not found');
});

test("each task gets a value of its own from the plugin", async () => {
  const { secret } = await control.call(Control.CreateSecret, secretOf("vault"), options);
  const secretId = secret?.id ?? "";
  const nodeId = await swarm.addWorker();
  const { address } = swarm.first;
  const trust = swarm.asCaller(swarm.leaf({ nodeId }));
  const worker = new SpokenWorker(nodeId, { address, trust });
  const session = await worker.follow(Dispatcher.Session, { description: { hostname: "w" } });
  void worker.follow(Dispatcher.Assignments, { sessionId: session?.sessionId ?? "" });

  const file = { name: "key", uid: "0", gid: "0", mode: 0o444 };
  const secrets = [{ secretId, secretName: "key", file }];
  const placement = { constraints: [`node.id==${nodeId}`] };
  const spec = {
    annotations: { name: "web" },
    task: { container: { image: "web", secrets }, placement },
    replicated: { replicas: 2 },
  };
  await control.call(
    Control.CreateService,
    getCodec("CreateServiceRequest").create({ spec }),
    options,
  );
  await worker.untilHeard("value-for-");
  const { tasks } = await control.call(Control.ListTasks, {}, options);
  expect(tasks.length).toBe(2);
  for (const { id } of tasks) {
    await worker.untilHeard(`value-for-${id}`);
    expect(worker.heard).toContain(`${secretId}.${id}`);
  }
  worker.close();
});
