// Calls every RPC with every role and with invalid keys, through a follower's users' port. The expectations are written
// from the manual, so a new RPC fails until it is listed.
import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { connect } from "node:tls";
import { expect, test } from "vitest";
import { encodeFrame, getCodec, rpcs } from "../../packages/proto/src/index.ts";
import { getLayout } from "../../packages/proto/src/message-layout.ts";
import {
  createKeyCertificate,
  createUserKey,
  findKeyId,
} from "../../packages/swarmctl/src/client/tls/user-key.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { UserSwarm } from "../lib/swarm/user-swarm.ts";

const words = (text) => text.trim().split(/\s+/);

const forGuests = words("Login ListRootCertificates");
const forUsers = [...forGuests, ...words("CreateLoginLink ListManagers Logout WhoAmI")];
const forViewers = [
  ...forUsers,
  ...words(`
    CheckImages CountTasks FindMissingImages GetCluster GetConfig GetGateway GetNetwork GetNode GetResource GetSecret GetService
    GetTask GetUsage GetVolume ListBackups ListClusters ListConfigs ListEvents ListNetworks ListNodes ListResources
    ListSecrets ListServiceStatuses ListServices ListServicesInPages ListTasks ListTasksInPages ListVolumes
    GetProject GetStackState ListProblems SearchLogs SubscribeLogs Watch CallEngine`),
];
const forDeployers = [
  ...forViewers,
  ...words(`
    CheckChanges CommitImage CreateConfig CreateExtension CreateNetwork CreateResource CreateSecret CreateService
    FindBlobs MaskOutput PauseUpdate PlanChanges PromoteUpdate PushBlob Rebalance RemoveConfig RemoveImage RemoveNetwork
    RemoveResource RemoveSecret RemoveService RemoveTask ResolveImage RestoreService ResumeUpdate RunBackup RunJob
    ApplyChanges DebugTask EndOneOff RenewOneOff RunOneOff VerifyBackup CheckVariables RevealProject SaveProjectFiles UpdateVariables
    AnnounceChanges StageService UpdateConfig UpdateResource UpdateSecret UpdateService`),
];
const forAdmins = [
  ...forDeployers,
  ...words(`
    AddReceiver ListReceivers RemoveReceiver TestReceiver
    CreateNodeGroup ListNodeGroups RemoveNodeGroup ScaleNodeGroup
    CancelMove ChooseCopy ClearMoves LeaseCopy MoveTask ReleaseCopy RenewCopyLease
    CheckRecovery PlanRecreation RecreateServices RevertCopy
    CreateJoinToken ListJoinTokens RevokeJoinToken
    OffboardUser PlanOffboarding
    AddCertificate AddLoginRule AddUser AddUserKey AttachContainer CancelRestore ConfigureAcme ConfigureAcmeDns CreateVolume
    DisableBackups EnableBackups GetExtension GetRecoveryKit GetUnlockKey ListAudit ListLoginRules ListUsers
    RemoveCertificate RemoveExtension RemoveLoginRule RemoveNode RemoveVolume RenewCertificate RestoreBackup
    CheckBackups PinBackup RemoveBackups TakeOverRepository
    ResumeRecovery RevokeUser SaveSnapshot UpdateCluster UpdateLoginRule UpdateNode UpdateUser UpdateVolume`),
];
const forNodes = words(`
  AnswerExchange Apply Assignments AttachNetwork AwaitDrained Check DetachNetwork FetchBlob FollowEndpoints FollowGateway
  GetRootCACertificate Heartbeat IssueNodeCertificate Join JudgeImages JudgeLeftovers Leave LeaveSwarm Link ListenExchanges
  ListenSubscriptions NodeCertificateStatus ProcessRaftMessage PublishLogs RenewExpired RenewLeases ReplicateBlobs
  AnnounceShutdown ReportContainerNames ReportCopies ReportDrained RequestExchange ResolveAddress Session StreamRaftMessage Tasks
  UpdateTaskStatus UpdateVolumeStatus`);
const [permissionDenied, unimplemented] = ["7", "12"];
/** Ends the caller's own key, so it comes last. */
const names = [...Object.keys(rpcs).filter((name) => name !== "Logout"), "Logout"];

/** Sends one message on a new connection. Returns the status and the responses, until the call ends or `isComplete` accepts them. */
async function call(address, key, name, request = {}, isComplete = (_) => name === "Watch") {
  const [host, port] = address.split(":");
  const identity = key && { key, cert: createKeyCertificate(key) };
  const options = { host, port: Number(port), ALPNProtocols: ["h2"], rejectUnauthorized: false };
  const session = connectHttp2("https://manager", {
    createConnection: () => connect({ ...options, ...identity }),
  });
  await once(session, "remoteSettings");
  const headers = {
    ":method": "POST",
    ":path": rpcs[name].path,
    "content-type": "application/grpc",
    te: "trailers",
  };
  const stream = session.request(headers);
  const result = { status: undefined, message: "", text: "" };
  const readStatus = (fields) => {
    result.status ??= fields["grpc-status"];
    result.message ||= decodeURIComponent(fields["grpc-message"] ?? "");
  };
  stream.on("response", readStatus).on("trailers", readStatus);
  stream.on("data", (chunk) => {
    result.text += chunk.toString("latin1");
    if (isComplete(result.text)) stream.close();
  });
  const codec = getCodec(rpcs[name].request);
  await once(stream.end(encodeFrame(codec.encode(codec.create(request)))), "close");
  session.destroy();
  return result;
}

async function addUser(swarm, name, grant, more = {}) {
  const key = createUserKey();
  await swarm.local.api.use((client) =>
    client.call("AddUser", { name, grant, keyId: findKeyId(key), ...more }),
  );
  return key;
}

/** Waits until the follower knows every user, by asking it about the newest. */
async function untilKnown(address, key) {
  await waitUntil(
    async () => (await call(address, key, "ListManagers")).status === "0" || undefined,
    {
      what: "the follower to know the key",
      timeoutMs: 30_000,
    },
  );
}

test("every RPC is listed", () => {
  expect([...forAdmins, ...forNodes].sort()).toEqual(Object.keys(rpcs).sort());
});

test("each role and each invalid key may call exactly its RPCs", async () => {
  const swarm = await UserSwarm.start(2);
  const address = swarm.addressOf(swarm.local.managers[1]);
  const expiresAt = { seconds: Math.ceil(Date.now() / 1000) + 3, nanos: 0 };
  const expired = await addUser(swarm, "expired", { role: "admin" }, { expiresAt });
  const revoked = await addUser(swarm, "revoked", { role: "admin" });
  await swarm.local.api.use((client) => client.call("RevokeUser", { name: "revoked" }));
  const callers = {
    viewer: [await addUser(swarm, "viewer", { role: "viewer" }), forViewers],
    deployer: [
      await addUser(swarm, "deployer", { role: "deployer", stacks: ["shop"] }),
      forDeployers,
    ],
    admin: [await addUser(swarm, "admin", { role: "admin" }), forAdmins],
    revoked: [revoked, forGuests],
    unknown: [createUserKey(), forGuests],
    "no key": [undefined, forGuests],
    expired: [expired, forGuests],
  };
  await untilKnown(address, callers.admin[0]);
  await waitUntil(() => Date.now() > expiresAt.seconds * 1000 || undefined, {
    what: "the key to expire",
    timeoutMs: 10_000,
  });

  for (const [caller, [key, expected]] of Object.entries(callers)) {
    const allowed = [];
    for (const name of names) {
      const { message, status } = await call(address, key, name);
      // A deployer's empty request can be refused for its content, in which case the message does not name the RPC.
      const isForContent = caller === "deployer" && !message.includes(name);
      if (status !== unimplemented && (status !== permissionDenied || isForContent))
        allowed.push(name);
    }
    expect(allowed.sort(), caller).toEqual([...expected].sort());
  }
});

const inStack = (stack, name) => ({
  name: `${stack}_${name}`,
  labels: { "com.docker.stack.namespace": stack },
});

/** Every secret value in the stack contains "hush". */
async function deployBlog(local) {
  const label = ["--label", "com.docker.stack.namespace=blog"];
  for (const kind of ["Secret", "Config"]) {
    const spec = { annotations: inStack("blog", "file"), data: Buffer.from("hush") };
    await local.api.use((client) => client.call(`Create${kind}`, { spec }));
  }
  await local.mustCtl("network", "create", "--name", "blog_net", ...label);
  const settings = words("--image none --env KEY=hush --secret blog_file");
  await local.mustCtl("service", "create", "--name", "blog_web", ...label, ...settings);
  await local.mustCtl("service", "update", "blog_web", "--env-add", "KEY=hush2");
  await local.api.until(
    "the update to complete",
    ({ services }) => services[0].updateStatus?.state === "COMPLETED" || undefined,
  );
}

/** Returns one object of each kind, by the name that requests give the kind. */
function readBlog(local) {
  return local.api.use(async (client) => {
    const first = async (name, filters) =>
      Object.values(await client.call(name, { filters }))[0][0];
    const ofBlog = { namePrefixes: ["blog_"] };
    return {
      service: await first("ListServices", ofBlog),
      network: await first("ListNetworks", ofBlog),
      secret: await first("ListSecrets", ofBlog),
      config: await first("ListConfigs", ofBlog),
      task: await first("ListTasks", { desiredStates: ["RUNNING"] }),
      resource: await first("ListResources", { kind: "swarmkit.ts.revision" }),
      cluster: { id: (await first("ListClusters")).id },
    };
  });
}

/** Fills every field of a request that can name or select one of the objects. */
function toRequest(name, objects) {
  const { secret, service } = objects;
  const identities = Object.entries(objects).flatMap(([kind, { id, meta }]) => [
    [`${kind}Id`, id],
    [`${kind}Version`, meta?.version],
  ]);
  const fields = {
    ...Object.fromEntries(identities),
    ...Object.fromEntries(
      words("all withNodes withServices withTasks").map((flag) => [flag, true]),
    ),
    services: [service.id],
    serviceIds: [service.id],
    selector: { serviceIds: [service.id] },
    spec: name.endsWith("Service")
      ? { annotations: inStack("shop", "web"), task: { container: { image: "none" } } }
      : undefined,
    changes: [{ removeService: { serviceId: service.id } }],
    entries: Object.keys(objects).map((kind) => ({ kind, action: 7 })),
    resumeFrom: { index: secret.meta.version.index - 1 },
  };
  return Object.fromEntries(
    getLayout(rpcs[name].request).fields.map(({ property }) => [property, fields[property]]),
  );
}

test("no RPC shows a deployer another stack or lets it change one, and none shows a viewer a secret", async () => {
  const swarm = await UserSwarm.start(2);
  const { local } = swarm;
  const address = swarm.addressOf(local.managers[1]);
  await deployBlog(local);
  const before = await readBlog(local);
  // A watch replays the log up to this object, which both users see.
  const spec = { annotations: inStack("shop", "last"), data: Buffer.from("1") };
  await local.api.use((client) => client.call("CreateConfig", { spec }));

  const callAll = async (user, grant) => {
    const key = await addUser(swarm, user, grant);
    await untilKnown(address, key);
    const texts = {};
    for (const name of names) {
      const isComplete = (seen) => name === "Watch" && seen.includes("shop_last");
      const { message, text } = await call(address, key, name, toRequest(name, before), isComplete);
      texts[name] = message + text;
    }
    return (marker) => names.filter((name) => texts[name].includes(marker));
  };
  const showsViewer = await callAll("viewer", { role: "viewer" });
  const showsDeployer = await callAll("ci", { role: "deployer", stacks: ["shop"], exec: true });
  expect(["blog", "hush", "SWMTKN"].flatMap(showsDeployer)).toEqual([]);
  expect(["hush", "SWMTKN"].flatMap(showsViewer)).toEqual([]);
  expect(showsViewer("blog_web")).toEqual(
    expect.arrayContaining(words("GetService GetTask ListEvents ListResources Watch")),
  );
  expect(await readBlog(local)).toEqual(before);
});

test("a deployer's stack rm removes nothing if a service needs the admin role", async () => {
  const swarm = await UserSwarm.start(1);
  const mounts = [
    {
      type: "VOLUME",
      source: "shop_nfs",
      target: "/data",
      volumeOptions: { driverConfig: { options: { type: "nfs" } } },
    },
  ];
  for (const [name, container] of Object.entries({
    a: { image: "none" },
    b: { image: "none", mounts },
  })) {
    const spec = {
      annotations: inStack("shop", name),
      task: { container },
      replicated: { replicas: 0 },
    };
    await swarm.local.api.use((client) => client.call("CreateService", { spec }));
  }
  const admin = await swarm.addAdmin("admin", swarm.local.manager);
  const key = await addUser(swarm, "ci", { role: "deployer", stacks: ["shop"] });
  const refusal = expect.stringContaining("removing it needs the admin role");
  expect(await swarm.ctl({ ...admin, key }, "stack rm shop")).toMatchObject({
    status: 4,
    stderr: refusal,
  });
  expect((await swarm.local.api.read()).services).toHaveLength(2);
});
