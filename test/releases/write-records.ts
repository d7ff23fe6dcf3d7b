// Makes a running manager store a record of every kind. record.ts runs this file in a checkout of the release, where
// the imports resolve to that release's code.

import { createPublicKey } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type ListEventsResponse, type Method, services } from "../../packages/proto/src/index.ts";
import { createRecord } from "../../packages/proto/src/records.ts";
import { keyRecords } from "../../packages/spec/src/access/index.ts";
import { autoscaleRecords } from "../../packages/spec/src/autoscale/index.ts";
import * as backups from "../../packages/spec/src/backups/index.ts";
import {
  type Blob,
  formatBlobs,
  formatManifest,
  imageRecords,
  tagKey,
  tagRecords,
} from "../../packages/spec/src/images/index.ts";
import * as stateful from "../../packages/spec/src/local-data/index.ts";
import { planCopyRecord } from "../../packages/spec/src/local-data/index.ts";
import { copyLeaseRecords } from "../../packages/spec/src/local-data/operations.ts";
import { copyKey, copyRecords, leaseRecords } from "../../packages/spec/src/records/index.ts";
import { claimKey, claimRecords, newClaim } from "../../packages/spec/src/records/ownership.ts";
import { blankMarker } from "../../packages/spec/src/records/volume-copies.ts";
import * as notify from "../../packages/swarmd/src/core/notify/records.ts";
import {
  groupRecords,
  machineRecords,
  newGroup,
  newMachine,
} from "../../packages/swarmd/src/core/records/node-groups.ts";
import { warningRecords } from "../../packages/swarmd/src/core/records/warnings.ts";
import * as containers from "../../packages/swarmd/src/shell/docker-api/containers/standalone/container-records.ts";
import { recordVolumes } from "../../packages/swarmd/src/shell/docker-api/containers/standalone/volume-locations.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { BlobFiles } from "../../packages/swarmd/src/shell/manager/images/blob-files.ts";
import { exportKey } from "../../packages/swarmd/src/shell/tls/export-key.ts";
import * as x509 from "../../packages/swarmd/src/shell/tls/x509.ts";
import type { ControlCaller, ControlMethod } from "../../scripts/lib/swarm/control-caller.ts";
import { leaseOf } from "./lease-of.ts";
import { digestOf } from "./sample.ts";
import { writeStandaloneRecords } from "./write-standalone-records.ts";

export interface RunningRelease {
  /** The working directory of `swarmctl`. */
  readonly directory: string;
  readonly stateDirectory: string;
  readonly control: ControlCaller;
  /** Runs a command line, which is split at spaces, and returns its output. */
  swarmctl(line: string): Promise<string>;
}

export async function writeRecords(release: RunningRelease): Promise<void> {
  await runCommands(release);
  await useSafeDefaults(release);
  await configureGateway(release);
  await writeImage(release);
  await writeDirectly(release);
  await writeBackupRecords(release);
  const token = { role: "worker", ttl: { seconds: 3600 }, uses: 2, labels: { zone: "a" } };
  await ask(release.control, services.ExpiringTokens.CreateJoinToken, token);
  await writeUsers(release);
  await writeStandaloneRecords(toClient(release.control));
  await writeNotifications(release);
}

/** The receiver has no URL, so its message stays queued, and its long delay keeps the problem open. */
async function writeNotifications({ control }: RunningRelease): Promise<void> {
  const [client, id, periodMs, createdAt] = [
    toClient(control),
    "test-receiver",
    3_600_000,
    Date.now(),
  ];
  const action = { kind: "activate", name: "gone" } as const;
  const reasons = [{ why: "it is down", remedy: "start it", action }];
  const notice: notify.Notice = {
    id: "test-problem",
    kind: "node",
    name: "gone",
    severity: "error",
    title: "Node gone is down",
    reasons,
    openedAt: createdAt,
    closedAt: 0,
  };
  const notices = [{ ...notice, isWaiting: true, taskId: "test-task" }];
  const image = { state: "outdated", tag: "app:1", digest: "sha256:2" } as const;
  const deployment = {
    author: "ci",
    cause: "deploy",
    message: "test",
    number: 2,
    outcome: "interrupted",
  } as const;
  await createRecord(client, notify.receiverRecords, "ops", {
    ...notify.newReceiver,
    id,
    periodMs,
    swarmName: "test-swarm",
    deployments: true,
    logLines: true,
    createdBy: "ci",
    createdWith: "a".repeat(64),
    revisionIndex: 1_000_000,
  });
  await createRecord(client, notify.openProblemRecords, `${id}/node/gone`, {
    notices,
    quietMs: periodMs,
  });
  await createRecord(client, notify.notificationRecords, `${id}/1`, {
    id: "test-message",
    number: 1,
    createdAt,
    notices: [
      notice,
      { ...notice, id: "test-deployment", resolution: "superseded", deployment },
      { ...notice, id: "test-image", image },
    ],
  });
}

/** `swarmctl user add` needs the users' listener. Nobody has the key, and the issuer is a closed port. */
async function writeUsers({ control }: RunningRelease): Promise<void> {
  const rights = {
    exec: true,
    routes: ["*.example.test"],
    ports: ["8000-8010"],
    workersOnly: true,
  };
  const grant = { role: "deployer", stacks: ["shop", "blog"], ...rights };
  await ask(control, services.Users.AddUser, { name: "ci", grant, keyId: "a".repeat(64) });
  await ask(control, services.Users.CreateLoginLink, { name: "ci" });
  await ask(control, services.Users.CreateLoginLink, { name: "ci", isInvitation: true });
  const client = { issuer: "https://127.0.0.1:1", clientId: "swarm", scopes: ["groups"] };
  const rule = { name: "ops", kind: "people", claims: { groups: "ops" }, grant, ...client };
  await ask(control, services.Users.AddLoginRule, {
    rule: { ...rule, redirect: "localhost:8400" },
    clientSecret: "test secret",
  });
  const key = {
    user: "person",
    rule: "ops",
    holderId: "test-rule",
    otherRules: "dev:test-other",
    createdAt: Date.now(),
    isRevoked: false,
    expiresAt: Date.now() + 3_600_000,
  };
  await createRecord(toClient(control), keyRecords, "b".repeat(64), key);
}

async function runCommands({ directory, swarmctl }: RunningRelease): Promise<void> {
  writeFileSync(join(directory, "shop.yaml"), "services: { web: { image: example.test/shop:1 } }");
  const named = "{ image: app, container_name: custom, network_mode: host, volumes: [data:/data] }";
  writeFileSync(join(directory, "old.yaml"), `services: { db: ${named} }\nvolumes: { data: {} }`);
  const create = "service create --no-resolve-image --name";
  const image = "example.test/app:1";
  for (const line of [
    "cluster update default --rotate-ca",
    "stack deploy --detach --resolve-image never -c shop.yaml shop",
    "stack deploy --detach --resolve-image never -c old.yaml old",
    `${create} db --sticky-volumes --mount type=volume,src=db,dst=/data ${image}`,
    `${create} scaled --autoscale min=1,max=3,cpu=70 --reserve-cpu 0.01 ${image}`,
    `${create} yearly --cron @yearly --container-label swarmkit.fake.duration-ms=1 ${image}`,
    "job run yearly",
    "service rebalance in-snapshot",
    `${create} held --replicas 2 --update-canary 1 --update-monitor 100ms ${image}`,
    "service update held --env-add VERSION=2 --message second",
  ]) {
    await swarmctl(line);
  }
}

/** Comes second, so that the sample also has services that were created with Docker's defaults. */
async function useSafeDefaults({ directory, swarmctl }: RunningRelease): Promise<void> {
  const web = "{ image: example.test/blog:1, environment: { TITLE: $TITLE }, secrets: [key] }";
  const secrets = "secrets: { key: { file: key } }";
  writeFileSync(join(directory, "blog.yaml"), `services: { web: ${web} }\n${secrets}`);
  writeFileSync(join(directory, ".env"), "TITLE=test");
  writeFileSync(join(directory, "key"), "test data");
  const create = "service create --no-resolve-image --name";
  const image = "example.test/app:1";
  const policies = "--protect-data --safe-updates --keep-digest --keep-identity --health-grace 1m";
  const backup = "--backup-method live --backup-exclude /cache --backup-may-lag";
  const mounts = "--mount type=volume,dst=/data --mount type=volume,dst=/cache";
  for (const line of [
    "cluster update default --defaults safe",
    "stack deploy --detach --resolve-image never -c blog.yaml blog",
    `${create} guarded ${policies} ${mounts} --mount-role /cache=scratch ${image}`,
    `${create} saved ${backup} ${mounts} --keep-project ${image}`,
    `${create} member --cluster members --mount type=volume,src=member,dst=/data ${image}`,
    `${create} dropped --mount type=volume,src=dropped,dst=/data ${image}`,
    "service rm dropped",
    "stack lend blog device/@all:/dev/ttyUSB0 mount/test-node:/srv/media:ro",
    "stop -f blog.yaml -p blog",
  ]) {
    await swarmctl(line);
  }
}

/** No route exists, so the leader never contacts the ACME directory or the DNS provider. */
async function configureGateway({ control }: RunningRelease): Promise<void> {
  const acme = { directoryUrl: "https://127.0.0.1:1/directory", email: "test@example.test" };
  await ask(control, services.Gateway.ConfigureAcme, { acme });
  const dns = {
    provider: "nsupdate",
    server: "127.0.0.1:1",
    domains: ["example.test"],
    resolvers: ["127.0.0.1:1"],
    timeoutMs: 60_000,
  };
  const credentials = 'key "test" { algorithm hmac-sha256; secret "dGVzdA=="; };';
  await ask(control, services.Gateway.ConfigureAcmeDns, { dns, credentials });
  const [key, nowMs] = [x509.createPrivateKey(), Date.now()];
  const chainPem = x509.issueLeaf({
    authority: x509.createRootAuthority(nowMs),
    publicKey: createPublicKey(key),
    subject: { nodeId: "www.example.test", role: "example.test", organization: "test data" },
    nowMs,
    validityMs: 90 * 24 * 3_600_000,
  });
  const request = { name: "test", chainPem, keyPem: exportKey(key) };
  await ask(control, services.Gateway.AddCertificate, request);
}

/** `swarmctl image push` needs an engine, so the release's blob store and record definitions write the image. */
async function writeImage({ control, stateDirectory }: RunningRelease): Promise<void> {
  const files = new BlobFiles(statePaths(stateDirectory).blobs);
  const write = async (text: string): Promise<Blob> => {
    const data = Buffer.from(text);
    const blob = { digest: digestOf(data), size: data.length };
    await files.write(blob, () => Readable.from([data]));
    return blob;
  };
  const platform = { os: "linux", architecture: "amd64" };
  const config = await write(JSON.stringify(platform));
  const layer = await write("test layer");
  const manifest = await write(
    formatManifest({ config, layers: [{ ...layer, compression: "none" }] }),
  );
  const [client, name] = [toClient(control), "shop/web:V1"];
  const blobs = formatBlobs([manifest, config, layer]);
  await createRecord(client, imageRecords, manifest.digest, {
    ...platform,
    name,
    blobs,
    pushedAt: Date.now(),
    stacks: "shop",
    isShared: false,
    isPrivate: false,
  });
  const tag = { name, digest: manifest.digest, stack: "", builtFor: "shop", pushedAt: Date.now() };
  await createRecord(client, tagRecords, tagKey(name), tag);
  await createRecord(client, tagRecords, tagKey(name, "shop"), {
    ...tag,
    stack: "shop",
    builtFor: "",
  });
}

/**
 * These kinds need an engine, load or a second node, are short-lived, or would contain a path of this machine. The
 * release's own record definitions write them through its API.
 */
async function writeDirectly({ control }: RunningRelease): Promise<void> {
  const client = toClient(control);
  const nodeId = "test-node";
  const { services: scaled } = await control.must("ListServices", {
    filters: { names: ["scaled"] },
  });
  await createRecord(client, autoscaleRecords, scaled[0]?.id ?? "", {
    state: "limited",
    message: "test message",
    serviceName: "scaled",
    scaledAt: 1_700_000_000_000,
    from: 2,
    to: 1,
    reason: "test reason",
  });
  const group = { ...newGroup, id: "test-group", name: "pool", provider: "absent", max: 1 };
  await createRecord(client, groupRecords, group.id, { ...group, state: "paused" });
  await createRecord(client, machineRecords, "pool-1", {
    ...newMachine,
    name: "pool-1",
    groupId: group.id,
  });
  await createRecord(client, leaseRecords, "test-job", { ownerId: "test-service", renewals: 3 });
  const lease = { operation: "import", name: "imported", nodeId, renewals: 3 } as const;
  await createRecord(client, copyLeaseRecords, "test-lease", lease);
  const warning = { count: 2, subject: "db", service: "", node: nodeId, message: "a warning" };
  await createRecord(client, warningRecords, "test", warning);
  await createRecord(client, stateful.drainRecords, nodeId, { startedAt: 1_700_000_000_000 });
  await createRecord(client, stateful.backupRecords, stateful.backupKey, {
    savedAt: 1_700_000_000_000,
    nodeId,
    path: "/backups/test",
    error: "test error",
  });
  await createRecord(client, stateful.moveRecords, stateful.slotKey("moved", 2), {
    ...stateful.newMove,
    serviceId: "test-service",
    slot: 2,
    sourceId: nodeId,
    targetId: "test-target",
    skipsCopy: true,
    leavesScratch: true,
    acceptedRisks: ["drop:moved:/data"],
    phase: "done",
    copiedBytes: 5_000_000_000,
  });
  const place = { name: "Data", nodeId, hostname: "test-host" };
  const copy = planCopyRecord([], place, "reported", { dataId: "test-data", replaces: "a,b" });
  await createRecord(client, copyRecords, copyKey(copy), {
    ...copy,
    isUnused: true,
    isEmptied: true,
    importedAt: 1_700_000_000_000,
    splitFor: ["test-service"],
  });
  // `stack deploy` stored one too, but a deployment record can be read only by comparing it with its intent.
  await leaseOf(client, "claimed", "intent").hold(async () => undefined);

  const facts = {
    name: "Standalone",
    nodeId,
    hostPorts: ["80/tcp", "53/udp"],
    volumes: ["Data"],
    bridgeIds: ["test-bridge"],
    project: "test-project",
  };
  const record = await containers.createRecord({ swarm: client } as never, facts);
  await containers.confirmRecord(client, record, "c".repeat(64));
  await recordVolumes(client, facts);
}

const site = { kind: "volume", name: "db", site: "test-node" } as const;
const host = { nodeId: "test-node", hostname: "test-host" };
/** No real restore has all of these at once. */
const restoreProgress = {
  steps: [
    {
      ...site,
      ...host,
      slot: 1,
      state: "swapped",
      staging: "test-staging",
      users: [{ ...host, slot: 2 }],
      isUnfilled: true,
      sizes: { db: 1000 },
      marker: { ...blankMarker, dataId: "test-data", generation: 1 },
      givenUpIds: "a,b",
    },
  ],
  kept: [{ ...site, ...host, keptAs: "db.replaced-1", isCertain: true }],
  heldCopies: [{ ...site, hostname: "test-host", apartIds: ["test-target"] }],
  reverts: [{ name: "db.replaced-0", nodeId: "test-node", subpath: "sub", target: "/data" }],
  survivors: ["db/test-node"],
  ownDataIds: ["test-data"],
  acceptedRisks: ["replace:db:/data"],
  openRisks: ["downgrade:db:/data"],
  releasedAt: 1_700_000_000_000,
  startsAll: true,
} as const;

/** These kinds need restic and an engine. The leader keeps a restore only while its service exists. */
async function writeBackupRecords({ control }: RunningRelease): Promise<void> {
  const [client, savedAt, backupId] = [toClient(control), 1_700_000_000_000, "test-backup"];
  const listed = await control.must("ListServices", { filters: { names: ["db"] } });
  const saved = { serviceId: listed.services[0]?.id ?? "", backupId, savedAt };
  const repository = {
    location: "/backups/repository",
    epoch: savedAt,
    prunedAt: savedAt,
    id: "test",
    resumeAt: 0,
  };
  await createRecord(client, backups.repositoryRecords, backups.currentKey, repository);
  await createRecord(client, backups.checkRecords, "test", {
    ...backups.newCheck,
    checkedAt: savedAt,
  });
  const status = {
    ...backups.newBackupStatus,
    ...saved,
    bytes: 5_000_000_000,
    savedPaths: ["/srv/data"],
    omissions: "test omission",
    readBytes: 1000,
    readSource: "db",
  };
  await createRecord(client, backups.statusRecords, "db", status);
  const restore = {
    ...backups.newRestore,
    ...saved,
    id: "test-restore",
    phase: "done",
    batchId: "test-batch",
    lostVolumes: ["a", "b"],
    ...restoreProgress,
  } as const;
  await createRecord(client, backups.restoreRecords, "db", restore);
  const recovery = {
    ...backups.newRecovery,
    backupId,
    savedAt,
    phase: "done",
    fallback: "test fallback",
  } as const;
  await createRecord(client, backups.recoveryRecords, backups.currentKey, recovery);
  const lineage = {
    ...backups.firstLineage,
    id: "test-lineage",
    generation: 2,
    ancestors: ["a", "b"],
  };
  await createRecord(client, backups.lineageRecords, backups.currentKey, lineage);
  await createRecord(client, backups.pinRecords, backupId, { service: "db", repositoryId: "test" });
  const verification = {
    ...backups.newVerification,
    ...saved,
    repositoryId: "test",
    verifiedAt: savedAt,
    warning: "test warning",
    requestWarning: "test warning",
  };
  await createRecord(client, backups.verificationRecords, "db", verification);
  const removed = {
    kind: "service",
    name: "shop_old",
    stack: "shop",
    isIdle: true,
    revisedAt: savedAt,
    removedAt: savedAt,
  };
  await createRecord(client, claimRecords, claimKey(removed), { ...newClaim, ...removed });
}

export async function listEvents(control: ControlCaller): Promise<readonly object[]> {
  return ((await ask(control, services.Events.ListEvents, {})) as ListEventsResponse).events;
}

/** Stands in for the clients of swarmctl and of the Docker API, whose writers use only `call`. */
function toClient(control: ControlCaller): never {
  const call = async (method: ControlMethod, request: object): Promise<unknown> => {
    const service = Object.values(services).find((it) => method in it);
    const end = await (method in services.Control
      ? control.call(method, request)
      : control.ask(service[method], request));
    if (end.kind === "ok") return end.value;
    const status = end.kind === "refused" ? end.status : "UNKNOWN";
    throw Object.assign(new Error(`${method} failed: ${end.message}`), { status });
  };
  return { call } as never;
}

async function ask(control: ControlCaller, method: Method, request: object): Promise<unknown> {
  const end = await control.ask(method, request);
  if (end.kind !== "ok") throw new Error(`${method.path} failed: ${end.message}`);
  return end.value;
}
