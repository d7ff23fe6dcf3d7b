// Adds a cron job and histories to the small swarm, for the commands that show them.

import { gzipSync } from "node:zlib";
import { getCodec } from "@swarmkit/proto";
import type { Any } from "@swarmkit/proto/types";
import { resourceKinds } from "@swarmkit/spec/labels";
import { newRebalance, rebalanceRecords } from "@swarmkit/spec/placement";
import type { RecordKind } from "@swarmkit/spec/records";
import {
  cronPolicy,
  cronRecords,
  cronZonePolicy,
  describeHold,
  digestRevision,
  newCron,
  newHold,
  newRun,
  revisionRecords,
  runRecords,
  toRevisionPayload,
} from "@swarmkit/spec/releases";
import { stackLabel } from "@swarmkit/spec/stack";
import { aService, testNowMs } from "./builders.ts";
import type { Handlers } from "./fake-client.ts";
import { fakeCluster } from "./fake-cluster.ts";
import { smallSwarm } from "./small-swarm.ts";

const hourMs = 3_600_000;
const cronLabels = { [cronPolicy.label]: "30 2 * * *", [cronZonePolicy.label]: "Europe/Berlin" };
const backup = aService("backup", {
  spec: { annotations: { name: "backup", labels: cronLabels }, replicated: {} },
});
const ownerId = backup.id ?? "";

function aSpec(name: string, image: string) {
  const annotations = { name, labels: { [stackLabel]: "shop" } };
  return getCodec("ServiceSpec").create({
    annotations,
    task: { container: { image } },
    replicated: { replicas: 2 },
  });
}

const web = aService("web", { spec: aSpec("web", "web:2"), specVersion: { index: 5 } });

function toResource<T>(kind: RecordKind<T>, key: string, record: T, payload?: Any) {
  return { kind: kind.kind, annotations: kind.write(key, record), payload };
}

function aDeployment(number: number, changes: string) {
  const labels = {
    number: String(number),
    createdAt: String(testNowMs - (72 / number) * hourMs),
    cause: "deploy",
    changes,
  };
  const value = gzipSync(
    getCodec("StackSnapshot").encode({
      services: [aSpec("web", `web:${number}`)],
      networkNames: {},
    }),
  );
  const payload = { typeUrl: "swarmkit.extension.v1.StackSnapshot+gzip", value };
  return {
    kind: resourceKinds.stackRevision,
    annotations: { name: `shop/${number}`, labels },
    payload,
  };
}

const startedAt = testNowMs - 10.5 * hourMs;
const run = {
  ...newRun,
  ownerId,
  serviceId: "run",
  name: "backup-20260301-013000",
  number: 1,
  startedAt,
};
const revision = {
  number: 1,
  createdAt: testNowMs - 72 * hourMs,
  cause: "initial",
  outcome: "deployed",
  isUnreleased: false,
  nextAt: testNowMs - 36 * hourMs,
  nextCause: "update",
  author: "root",
  nextAuthor: "alice",
  nextDigest: digestRevision(aSpec("web", "web:2")),
} as const;

const resources = [
  toResource(cronRecords, ownerId, {
    ...newCron,
    lastAt: startedAt,
    nextAt: startedAt + 24 * hourMs,
  }),
  toResource(runRecords, `${ownerId}/run`, {
    ...run,
    result: "succeeded",
    endedAt: startedAt + 95_000,
  }),
  toResource(revisionRecords, `${web.id}/1`, revision, toRevisionPayload(aSpec("web", "web:1"))),
  toResource(rebalanceRecords, `${web.id}`, { ...newRebalance, state: "done", movesCount: 2 }),
  aDeployment(1, "web: created"),
  aDeployment(2, "web: image web:1 → web:2"),
];

const { GetService, ListServices } = fakeCluster({ services: [backup, web] });

export const smallReleases: Handlers = {
  ...smallSwarm,
  ...(GetService && ListServices && { GetService, ListServices }),
  ListResources: ({ filters }) => ({
    resources: resources.filter(({ kind }) => kind === filters?.kind),
  }),
  CheckChanges: () => ({}),
  RestoreService: () => ({ service: web }),
  PauseUpdate: () => ({}),
  PromoteUpdate: () => ({}),
  Rebalance: () => ({}),
  ResumeUpdate: () => ({}),
  RunJob: () => ({ service: aService("backup-20260301-120000") }),
};

const heldWeb = { ...web, updateStatus: describeHold({ ...newHold, stage: "promotion" }) };

export const smallCanaries: Handlers = {
  ...smallReleases,
  ListServices: () => ({ services: [heldWeb] }),
};
