// Somebody has taken a worker's key, and knows every id of another node: its session, its tasks, its
// secrets, its log subscriptions. He tries them all, by every RPC that a worker may call, as himself and as if he
// forwarded for others; and he learns nothing of the other node, nor is he taken for it.
import { getCodec, type Method, services } from "@swarmkit/proto";
import type {
  ContainerSpec,
  DeepPartial,
  MessageName,
  MessageTypes,
  PublishLogsMessage,
} from "@swarmkit/proto/types";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { RpcClient } from "../../grpc/client/client.ts";
import { createCertificateRequest, createPrivateKey } from "../../tls/x509.ts";
import { type RealManager, RealManagers } from "../testing/real-managers.ts";
import { type Metadata, SpokenWorker } from "../testing/spoken-worker.ts";

const {
  Admission,
  CA,
  Control,
  Dispatcher,
  Drains,
  ContainerNames,
  Endpoints,
  EngineExchanges,
  Fencing,
  Leftovers,
  LogBroker,
  Logs,
  NodeCA,
  ResourceAllocator,
} = services;
const options = { timeoutMs: 10_000 };

const quiet: ReadonlySet<Method> = new Set<Method>([
  LogBroker.ListenSubscriptions,
  EngineExchanges.ListenExchanges,
]);

/** What only the other node may know. */
const planted = ["planted-secret", "planted-config", "planted-environment", "planted-output"];
const forged = "forged-output";

/** What the thief knows of the other node. */
interface Loot {
  readonly nodeId: string;
  readonly sessionId: string;
  readonly taskId: string;
  readonly serviceId: string;
  readonly subscriptionId: string;
  readonly certificatePem: string;
}

let swarm: RealManagers;
let follower: RealManager;
let control: RpcClient;
let victim: SpokenWorker;
let loot: Loot;
/** What somebody reads who follows the output of the other node's service. */
let read: string[];
let reading: AbortController;
let objectCount = 0;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap();
  follower = await swarm.join();
  control = new RpcClient(swarm.first.socket, { kind: "local" });
});
afterAll(async () => {
  control?.close();
  await swarm.stop();
});

beforeEach(async () => {
  read = [];
  reading = new AbortController();
  victim = await aWorker(swarm.first);
  const { nodeId } = victim;
  const sessionId = await register(victim);
  const serviceId = await createServiceFor(victim, await plantFiles());
  void victim.follow(Dispatcher.Assignments, { sessionId });
  for (const text of planted.slice(0, 3)) await victim.untilHeard(text);
  const { tasks } = await control.call(Control.ListTasks, {}, options);
  const taskId = tasks.find((task) => task.serviceId === serviceId)?.id ?? "";
  const subscribed = victim.follow(LogBroker.ListenSubscriptions, {});
  void readOutput(serviceId);
  const subscriptionId = (await subscribed)?.id ?? "";
  const { certificatePem } = swarm.leaf({ nodeId });
  loot = { nodeId, sessionId, taskId, serviceId, subscriptionId, certificatePem };
});
afterEach(() => {
  reading.abort();
  victim.close();
});

test("every RPC that a worker may call is covered", () => {
  const callable = Object.values(services)
    .flatMap((service) => Object.values<Method>(service))
    .filter(({ authorization: { insecure, roles } }) => insecure || roles.includes("swarm-worker"));
  const tried = attacks("").map(({ method }) => method.path);
  expect([...new Set(tried)].sort()).toEqual(callable.map(({ path }) => path).sort());
});

const managers = [
  ["the leader", () => swarm.first],
  ["a manager that passes calls on", () => follower],
] as const;
const claims = [
  ["as himself", () => ({})],
  ["as if forwarding for the other node", () => forwarding(loot.nodeId, "swarm-worker")],
  ["as if forwarding for a manager", () => forwarding(swarm.first.nodeId, "swarm-manager")],
] as const;
const cases = managers.flatMap(([where, manager]) =>
  claims.map(([how, metadata]) => ({ where, manager, how, metadata })),
);

test.each(cases)(
  "stolen worker credentials reveal and change nothing at $where, $how",
  async (attack) => {
    const before = await lookAtVictim();
    const thief = await aWorker(attack.manager());
    const ownSessionId = await register(thief);
    for (const { method, request } of attacks(ownSessionId)) {
      const metadata = attack.metadata();
      const answered = method.serverStreaming
        ? thief.follow(method, request, metadata)
        : thief.ask(method, request, metadata);
      // These streams stay silent until there is a request for the caller's own node.
      if (!quiet.has(method)) await answered;
    }

    // The other node is who it was, and is heard.
    expect(await lookAtVictim()).toEqual(before);
    expect(await victim.ask(Dispatcher.Heartbeat, { sessionId: loot.sessionId })).toBe("OK");
    await victim.ask(LogBroker.PublishLogs, output(loot.nodeId, "planted-output"));
    while (read.length === 0) await new Promise(setImmediate);
    expect(read).toEqual(["planted-output"]);

    // Any misdirected message would have arrived before this one, which is for the caller.
    await createServiceFor(victim, { env: ["OF=planted-environment"] });
    const sessionId = await register(thief);
    void thief.follow(Dispatcher.Assignments, { sessionId });
    const ownServiceId = await createServiceFor(thief, {});
    await thief.untilHeard(ownServiceId);
    for (const text of planted) expect(thief.heard).not.toContain(text);
    thief.close();
  },
);

/** Everything that a worker may ask for, with what belongs to the other node. */
function attacks(ownSessionId: string): readonly Attack[] {
  const { certificatePem, nodeId, sessionId, taskId } = loot;
  const csr = Buffer.from(createCertificateRequest(createPrivateKey()));
  const updates = [{ taskId, status: { state: "FAILED", err: forged } }] as const;
  return [
    attack(Dispatcher.Heartbeat, { sessionId }),
    attack(Dispatcher.Assignments, { sessionId }),
    attack(Dispatcher.Tasks, { sessionId }),
    attack(Dispatcher.UpdateTaskStatus, { sessionId, updates }),
    attack(Dispatcher.UpdateTaskStatus, { sessionId: ownSessionId, updates }),
    attack(Dispatcher.UpdateVolumeStatus, { sessionId, updates: [{ id: taskId }] }),
    attack(LogBroker.ListenSubscriptions, {}),
    attack(LogBroker.PublishLogs, output(nodeId, forged)),
    attack(LogBroker.PublishLogs, output("", forged)),
    attack(CA.GetRootCACertificate, {}),
    attack(NodeCA.IssueNodeCertificate, { csr, role: "MANAGER" }),
    attack(NodeCA.NodeCertificateStatus, { nodeId }),
    attack(ResourceAllocator.AttachNetwork, { containerId: taskId }),
    attack(ResourceAllocator.DetachNetwork, { attachmentId: taskId }),
    attack(services.Blobs.FetchBlob, { digest: `sha256:${"0".repeat(64)}` }),
    attack(Endpoints.FollowEndpoints, {}),
    attack(services.GatewayNodes.FollowGateway, {}),
    attack(EngineExchanges.ListenExchanges, {}),
    attack(EngineExchanges.AnswerExchange, { exchangeId: taskId }),
    attack(ContainerNames.ReportContainerNames, { taskId, names: ["db"] }),
    attack(Drains.ReportDrained, { taskIds: [taskId] }),
    attack(Drains.AwaitDrained, { taskId }),
    attack(Fencing.RenewLeases, { taskIds: [taskId], releasedTaskIds: [taskId] }),
    attack(Leftovers.JudgeImages, { images: [] }),
    attack(Leftovers.JudgeLeftovers, { tasks: [{ taskId, nodeId }] }),
    attack(services.VolumeCopies.ReportCopies, { copies: [] }),
    attack(services.VolumeCopies.AnnounceShutdown, {}),
    attack(Admission.Apply, { csr, nodeId }),
    attack(Admission.RenewExpired, { csr, certificate: Buffer.from(certificatePem) }),
    // Last, as it ends his own session.
    attack(Dispatcher.Session, { sessionId, description: { hostname: "thief" } }),
  ];
}

interface Attack {
  readonly method: Method;
  readonly request: object;
}

function attack<Q extends MessageName, R extends MessageName>(
  method: Method<Q, R>,
  request: DeepPartial<MessageTypes[Q]>,
): Attack {
  return { method, request };
}

function forwarding(nodeId: string, role: string): Metadata {
  return {
    forwarded_cert: "true",
    forwarded_cert_cn: nodeId,
    forwarded_cert_ou: role,
    forwarded_cert_org: swarm.clusterInit.id,
    remote_addr: "10.0.0.9:9",
  };
}

/** A line of the other node's task, for the one who reads it. */
function output(nodeId: string, text: string): DeepPartial<PublishLogsMessage> {
  const { serviceId, subscriptionId, taskId } = loot;
  const context = { serviceId, nodeId, taskId };
  return { subscriptionId, messages: [{ context, data: Buffer.from(text) }] };
}

async function aWorker({ address }: RealManager): Promise<SpokenWorker> {
  const nodeId = await swarm.addWorker();
  return new SpokenWorker(nodeId, { address, trust: swarm.asCaller(swarm.leaf({ nodeId })) });
}

/** The id of the new session. */
async function register(worker: SpokenWorker): Promise<string> {
  const description = { hostname: worker.nodeId };
  return (await worker.follow(Dispatcher.Session, { description }))?.sessionId ?? "";
}

async function createServiceFor(
  { nodeId }: SpokenWorker,
  container: DeepPartial<ContainerSpec>,
): Promise<string> {
  objectCount += 1;
  const placement = { constraints: [`node.id==${nodeId}`] };
  const spec = {
    annotations: { name: `service-${objectCount}` },
    task: { container: { image: "web", ...container }, placement },
    replicated: { replicas: 1 },
  };
  const request = getCodec("CreateServiceRequest").create({ spec });
  return (await control.call(Control.CreateService, request, options)).service?.id ?? "";
}

/** A secret and a config in the store, and a container that has both. */
async function plantFiles(): Promise<DeepPartial<ContainerSpec>> {
  objectCount += 1;
  const annotations = { name: `file-${objectCount}` };
  const spec = (text: string) => ({ annotations, data: Buffer.from(text) });
  const ofSecret = getCodec("CreateSecretRequest").create({ spec: spec("planted-secret") });
  const ofConfig = getCodec("CreateConfigRequest").create({ spec: spec("planted-config") });
  const { secret } = await control.call(Control.CreateSecret, ofSecret, options);
  const { config } = await control.call(Control.CreateConfig, ofConfig, options);
  const file = { name: "file", uid: "0", gid: "0", mode: 0o444 };
  return {
    env: ["OF=planted-environment"],
    secrets: [{ secretId: secret?.id, secretName: annotations.name, file }],
    configs: [{ configId: config?.id, configName: annotations.name, file }],
  };
}

async function readOutput(serviceId: string): Promise<void> {
  const selector = { serviceIds: [serviceId] };
  const request = getCodec("SubscribeLogsRequest").create({ selector, options: { follow: true } });
  for await (const { messages } of control.stream(Logs.SubscribeLogs, request, reading.signal)) {
    for (const { data } of messages) read.push(Buffer.from(data).toString());
  }
}

/** The other node and its tasks as the swarm has them. */
async function lookAtVictim(): Promise<object> {
  const { nodeId, taskId } = loot;
  const { node } = await control.call(Control.GetNode, { nodeId }, options);
  const { task } = await control.call(Control.GetTask, { taskId }, options);
  return { node, task };
}
