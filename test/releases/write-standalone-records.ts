// Writes the records of the kinds that depend on no other object, so that a test can store them without a manager.
import { createRecord } from "../../packages/proto/src/records.ts";
import { newOffboarding, offboardingRecords } from "../../packages/spec/src/access/index.ts";
import { identityRecords } from "../../packages/spec/src/clusters/identity.ts";
import { watchRecords } from "../../packages/spec/src/images/index.ts";
import { directoryRecords, homeRecords } from "../../packages/spec/src/local-data/directories.ts";
import { slotRecords } from "../../packages/spec/src/local-data/index.ts";
import { laterImageRecords } from "../../packages/spec/src/local-data/later-images.ts";
import { unmountedRecords } from "../../packages/spec/src/local-data/operations.ts";
import { noSurvey, surveyRecords } from "../../packages/spec/src/local-data/path-surveys.ts";
import { lostHistoryRecords } from "../../packages/swarmd/src/core/local-data/lost-periods.ts";
import { slotLeases } from "../../packages/swarmd/src/core/local-data/slot-leases.ts";
import {
  barredRecords,
  limitRecords,
} from "../../packages/swarmd/src/core/releases/image-watch.ts";

type Client = Parameters<typeof createRecord>[0];

export async function writeStandaloneRecords(client: Client): Promise<void> {
  await writeDataRecords(client);
  await writeHostRecords(client);
  await writeImageWatch(client);
  const removal = { ...newOffboarding, name: "gone", kept: ["a", "b"], isFinished: true };
  await createRecord(client, offboardingRecords, "gone", removal);
}

async function writeDataRecords(client: Client): Promise<void> {
  await createRecord(client, identityRecords, "former.1", {
    hostname: "former-1",
    addresses: ["shop_default=10.0.1.5/24"],
    serviceIds: ["test-service"],
    data: ["test-hash"],
  });
  await createRecord(client, slotRecords, "former.1", {
    serviceId: "test-service",
    slot: 1,
    nodeId: "test-node",
    volumes: ["former"],
    readVolumes: ["read"],
    keptPaths: ["%2Fdata"],
    isIndexed: true,
  });
  await createRecord(client, surveyRecords, "test", {
    ...noSurvey,
    service: "db",
    path: "/srv/data",
    local: ["one"],
    empty: ["two"],
    unreadable: ["three"],
    exportCount: 2,
  });
  await createRecord(client, lostHistoryRecords, "periods", {
    periods: ["1000-2000"],
    knownHosts: ["db.1 h1@2000"],
  });
  await createRecord(client, laterImageRecords, "test-service/1", {
    image: "db:2",
    specIndex: 2,
    name: "data",
    nodeId: "test-node",
    hostname: "h1",
    staleSpec: "0/db:1",
  });
  await createRecord(client, unmountedRecords, "former", {
    name: "former",
    service: "db",
    stack: "",
    program: "db",
    slot: 1,
    target: "/data",
    staleSpec: "0/db:1",
  });
}

/** The fake executor has no bind mounts and no fencing. */
async function writeHostRecords(client: Client): Promise<void> {
  const [nodeId, hostname, stack, path] = ["test-node", "test-host", "shop", "/srv/shop/data"];
  await createRecord(client, homeRecords, stack, {
    nodeId,
    hostname,
    directory: "/srv/shop",
    userDirectory: "/srv/user",
    paths: [path, "/srv/a,b"],
    relativePaths: [path],
    movedPaths: new Map([["/srv/old", path]]),
    volumes: ["shop_data"],
    services: ["web"],
    exempt: ["proxy"],
  });
  await createRecord(client, directoryRecords, "test", {
    nodeId,
    hostname,
    path,
    target: "/data",
    service: "shop_web",
    stack,
    isWritable: true,
    isFile: false,
    identity: "local:1",
    formerHostnames: ["old-host"],
    mountPoint: "/srv",
    emptyMountPoint: "/srv",
    foundIdentity: "local:2",
    exportPath: "//server/shop",
    localOn: hostname,
    isUnused: true,
    shareHostname: "share-host",
    unusedOn: ["unused-host"],
    rivalHostnames: ["rival-host"],
    laterHosts: ["rival-host@2000"],
    isDiverged: true,
  });
  await createRecord(client, slotLeases, "test-task", {
    serviceId: "test-service",
    serviceName: "shop_ledger",
    stack,
    slot: 1,
    nodeId,
    durationMs: 300_000,
    waitMs: 600_000,
  });
}

async function writeImageWatch(client: Client): Promise<void> {
  await createRecord(client, barredRecords, "shop/shop_db", { digests: ["sha256:3"] });
  await createRecord(client, limitRecords, "registry.example:5000", { retryAt: 4e12, count: 2 });
  await createRecord(client, watchRecords, "test-service", {
    checks: [{ image: "app:1@sha256:1", latest: "sha256:2", error: "", failures: 0, checkedAt: 1 }],
    barred: ["sha256:3"],
    told: ["outdated@sha256:2"],
    applied: ["sha256:1"],
    failure: "a failure",
    ticket: 2,
    requestedAt: 3,
  });
}
