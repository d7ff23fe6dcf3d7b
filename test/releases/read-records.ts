// Decodes the records of every kind with the product's own readers. The test runs this file in the working tree, and
// record.ts runs it in a checkout of the release, where the imports resolve to that release's code.

import { getCodec, type Resource } from "../../packages/proto/src/index.ts";
import { listRecords } from "../../packages/proto/src/records.ts";
import * as access from "../../packages/spec/src/access/index.ts";
import { autoscaleRecords } from "../../packages/spec/src/autoscale/index.ts";
import * as backups from "../../packages/spec/src/backups/index.ts";
import { identityRecords } from "../../packages/spec/src/clusters/identity.ts";
import { deploymentRecords } from "../../packages/spec/src/deployments/records.ts";
import * as gateway from "../../packages/spec/src/gateway/index.ts";
import {
  imageRecords,
  parseBlobs,
  tagRecords,
  watchRecords,
} from "../../packages/spec/src/images/index.ts";
import { resourceKinds } from "../../packages/spec/src/labels.ts";
import { directoryRecords, homeRecords } from "../../packages/spec/src/local-data/directories.ts";
import * as stateful from "../../packages/spec/src/local-data/index.ts";
import { laterImageRecords } from "../../packages/spec/src/local-data/later-images.ts";
import {
  copyLeaseRecords,
  unmountedRecords,
} from "../../packages/spec/src/local-data/operations.ts";
import { surveyRecords } from "../../packages/spec/src/local-data/path-surveys.ts";
import { rebalanceRecords } from "../../packages/spec/src/placement/index.ts";
import { claimRecords, copyRecords, leaseRecords } from "../../packages/spec/src/records/index.ts";
import * as releases from "../../packages/spec/src/releases/index.ts";
import { loadStackHistory } from "../../packages/swarmctl/src/stack/history/stack-history.ts";
import { listResources } from "../../packages/swarmd/src/core/control/resources.ts";
import { readKeyPair } from "../../packages/swarmd/src/core/gateway/certificate-store.ts";
import { lostHistoryRecords } from "../../packages/swarmd/src/core/local-data/lost-periods.ts";
import { slotLeases } from "../../packages/swarmd/src/core/local-data/slot-leases.ts";
import * as notify from "../../packages/swarmd/src/core/notify/records.ts";
import { joinTokenRecords } from "../../packages/swarmd/src/core/records/join-tokens.ts";
import {
  groupRecords,
  machineRecords,
} from "../../packages/swarmd/src/core/records/node-groups.ts";
import { warningRecords } from "../../packages/swarmd/src/core/records/warnings.ts";
import {
  barredRecords,
  limitRecords,
} from "../../packages/swarmd/src/core/releases/image-watch.ts";
import type { ReadView } from "../../packages/swarmd/src/core/store/types.ts";
import { unwrap } from "../../packages/swarmd/src/shell/base/refusal-error.ts";
import * as containers from "../../packages/swarmd/src/shell/docker-api/containers/standalone/container-records.ts";
import * as volumes from "../../packages/swarmd/src/shell/docker-api/containers/standalone/volume-locations.ts";
import { BlobFiles } from "../../packages/swarmd/src/shell/manager/images/blob-files.ts";
import { leaseOf } from "./lease-of.ts";

export const kinds: readonly string[] = Object.values(resourceKinds);

/** Returns the decoded records of each kind. */
export async function readRecords(view: ReadView): Promise<Record<string, readonly object[]>> {
  const client = createClient(view);
  const read = async <T extends object>(
    kind: stateful.RecordKind<T>,
    readMore?: (record: T, resource: Resource, key: string) => object,
  ): Promise<object[]> =>
    (await listRecords(client, kind)).map(({ key, record, resource }) => ({
      key,
      record: withEncodedObjects(kind, record),
      // Shows a renamed label even if its value is the field's default.
      labels: kind.write(key, record).labels,
      ...readMore?.(record, resource, key),
    }));
  const engines = { swarm: client, findNode: (id: string) => ({ id }) } as never;
  const records: Record<keyof typeof resourceKinds, readonly object[]> = {
    acme: await read(gateway.acmeRecords),
    autoscale: await read(autoscaleRecords),
    backup: await read(stateful.backupRecords),
    ...(await readBackupRecords(read)),
    certificate: await read(gateway.certificateRecords, (_record, _resource, key) => {
      const { chainPem = "", keyPem = "" } = readKeyPair(view, key) ?? {};
      return { chain: Buffer.from(chainPem), privateKey: Buffer.from(keyPem) };
    }),
    container: (await containers.listRecords(client)).map(({ resource, ...record }) => record),
    warning: await read(warningRecords),
    ownership: await read(claimRecords),
    ...(await readDataRecords(read)),
    cron: await read(releases.cronRecords),
    deployment: await leaseOf(client, "claimed", "intent")
      .check()
      .then(
        async () => [{ stack: "claimed", all: await read(deploymentRecords) }],
        () => [],
      ),
    drain: await read(stateful.drainRecords),
    hold: await read(releases.holdRecords),
    image: await read(imageRecords, (record) => ({ blobs: parseBlobs(record) })),
    imageTag: await read(tagRecords),
    joinToken: await read(joinTokenRecords),
    lease: await read(leaseRecords),
    loginRule: await read(access.loginRuleRecords),
    machine: await read(machineRecords),
    nodeGroup: await read(groupRecords),
    move: await read(stateful.moveRecords),
    notification: await read(notify.notificationRecords, (record) => ({
      notices: record.notices,
    })),
    openProblem: await read(notify.openProblemRecords, (record) => ({
      notices: record.notices,
    })),
    receiver: await read(notify.receiverRecords),
    rebalance: await read(rebalanceRecords),
    retiredRoot: await read(access.retiredRootRecords),
    revision: await read(releases.revisionRecords, (record, resource, key) => {
      const service = view.get("service", key.split("/")[0] ?? "");
      // The current revision is recognized by a stored digest of its spec, so the digest is a format too.
      const current = service && releases.describeCurrent(service, record);
      return { spec: releases.readRevisionSpec(resource), current };
    }),
    revisionMessage: await read(releases.messageRecords),
    run: await read(releases.runRecords),
    slot: await read(stateful.slotRecords),
    stackRevision: (await loadStackHistory(client, "shop")).map(({ resource, ...rest }) => rest),
    user: await read(access.userRecords),
    userKey: await read(access.keyRecords),
    volumeCopy: await read(copyRecords),
    volumeLocation: await Promise.all(
      (await volumes.findDataNodes(engines, "Data")).map(async ({ id }) => ({
        id,
        projectNodeIds: await volumes.locateProject(client, "test-project"),
      })),
    ),
  };
  const entries = Object.entries(resourceKinds) as [keyof typeof resourceKinds, string][];
  return Object.fromEntries(entries.map(([name, kind]) => [kind, records[name]]));
}

type Read = <T extends object>(kind: stateful.RecordKind<T>) => Promise<object[]>;

async function readDataRecords(read: Read) {
  return {
    copyLease: await read(copyLeaseRecords),
    directory: await read(directoryRecords),
    identity: await read(identityRecords),
    laterImage: await read(laterImageRecords),
    lostHistory: await read(lostHistoryRecords),
    pathSurvey: await read(surveyRecords),
    slotLease: await read(slotLeases),
    stackHome: await read(homeRecords),
    unmounted: await read(unmountedRecords),
  };
}

async function readBackupRecords(read: Read) {
  return {
    backupLineage: await read(backups.lineageRecords),
    backupVerification: await read(backups.verificationRecords),
    backupCheck: await read(backups.checkRecords),
    backupPin: await read(backups.pinRecords),
    backupRepository: await read(backups.repositoryRecords),
    backupStatus: await read(backups.statusRecords),
    barredImages: await read(barredRecords),
    imageWatch: await read(watchRecords),
    registryLimit: await read(limitRecords),
    offboarding: await read(access.offboardingRecords),
    recovery: await read(backups.recoveryRecords),
    restore: await read(backups.restoreRecords),
  };
}

/** The samples have such fields as text, so these must survive decoding and encoding. */
function withEncodedObjects<T extends object>(kind: stateful.RecordKind<T>, record: T): object {
  const objects = Object.entries(record).filter(([, value]) => typeof value === "object");
  return { ...record, ...kind.toLabels(Object.fromEntries(objects) as Partial<T>) };
}

/** Returns the content of each blob, keyed by digest. */
export async function readBlobs(directory: string): Promise<Record<string, Uint8Array>> {
  const files = new BlobFiles(directory);
  const blobs: Record<string, Uint8Array> = {};
  for (const digest of await files.list()) {
    const chunks: Uint8Array[] = [];
    for await (const chunk of files.read(digest, 0)) chunks.push(chunk);
    blobs[digest] = Buffer.concat(chunks);
  }
  return blobs;
}

/** Stands in for the clients of swarmctl and of the Docker API, whose readers call only `ListResources`. */
function createClient(view: ReadView): never {
  const call = async (_method: "ListResources", request: object): Promise<object> =>
    unwrap(listResources(getCodec("ListResourcesRequest").create(request), view));
  return { call } as never;
}
