import { getCodec } from "@swarmkit/proto";
import { noGrantFields, userRecords } from "@swarmkit/spec/access";
import { readFindings } from "@swarmkit/spec/admission";
import { homeRecords } from "@swarmkit/spec/directories";
import { describeGap, featureTable, judgePromotion } from "@swarmkit/spec/features";
import { gatewayName } from "@swarmkit/spec/gateway";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { claimKey, claimRecords } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aCluster, aNode, aService } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { pinBackup } from "../backups/pins.ts";
import { configureDns } from "../gateway/dns-settings.ts";
import { recordImage } from "../images/pushed-images.ts";
import { succeed } from "../lib/outcome.ts";
import { localPrincipal } from "../model/principal.ts";
import { createNodeGroup } from "../node-groups/requests.ts";
import { addReceiver } from "../notify/receivers.ts";
import { newGroup } from "../records/node-groups.ts";
import { putRecord } from "../records/records.ts";
import { createLink } from "../users/links.ts";
import { addLoginRule } from "../users/login-rules.ts";
import { addUser } from "../users/users.ts";
import { issueJoinToken } from "./expiring-tokens.ts";

const { task: plain } = aService({
  spec: {
    task: {
      container: { image: "db", mounts: [{ type: "VOLUME", source: "data", target: "/data" }] },
      resources: { reservations: { nanoCpus: 1e9 } },
    },
  },
}).spec;
const pod = joinMembers([
  { ...mainRole, name: "db", spec: plain },
  { ...mainRole, name: "proxy", kind: "SIDECAR", spec: aService().spec.task },
]);
const label = (name, value) => ({ [`swarmkit.ts.${name}`]: value });
const service =
  (labels, task = plain) =>
  (api) =>
    api.call("CreateService", {
      spec: { annotations: { name: "db", labels }, task, replicated: { replicas: 2 } },
    });
const network = (spec) => (api) =>
  api.call("CreateNetwork", { spec: { annotations: { name: "lan" }, ...spec } });
const handler = (run, name, request) => (api) => {
  const context = { ...api.context, wallNow: api.context.now, hash: String };
  return api.write((tx) => run(getCodec(`${name}Request`).create(request), tx, context));
};
const withLabels = (spec, labels) => ({
  ...spec,
  annotations: { ...spec.annotations, labels: { ...spec.annotations.labels, ...labels } },
});
const swarm = (labels) => (api) => {
  const [{ id, meta, spec }] = api.resultOf("ListClusters", {}).clusters;
  return api.call("UpdateCluster", {
    clusterId: id,
    clusterVersion: meta.version,
    spec: withLabels(spec, labels),
  });
};

function isolate(api) {
  const { meta, spec } = api.resultOf("GetService", { serviceId: "gateway" }).service;
  return api.call("UpdateService", {
    serviceId: "gateway",
    serviceVersion: meta.version,
    spec: withLabels(spec, label("gateway", "isolated")),
  });
}

function push(api) {
  const digest = `sha256:${"a".repeat(64)}`;
  const image = {
    name: "app:1",
    digest,
    platform: { os: "linux", architecture: "amd64" },
    blobs: [{ digest, size: 1 }],
  };
  return api.write((tx) => recordImage(tx, image, 0));
}

function deployInHome(api) {
  const home = { nodeId: "home", services: ["db"] };
  api
    .add("node", aNode({ id: "home" }))
    .write((tx) => succeed(putRecord(tx, homeRecords, "shop", home)));
  return service({ [stackLabel]: "shop" })(api);
}

function lend(api) {
  const { kind } = claimRecords;
  const claim = { kind: "mount", name: "@all:/srv/shop", stack: "shop", isLent: true };
  api.call("CreateExtension", { annotations: { name: kind } });
  return api.call("CreateResource", {
    kind,
    annotations: claimRecords.write(claimKey(claim), claim),
  });
}

function invite(api) {
  const context = { principal: localPrincipal, wallNow: 1 };
  return api.write((tx) => {
    putRecord(tx, userRecords, "ann", { ...noGrantFields, id: "u", createdAt: 0 });
    return createLink({ name: "ann", digest: "d", isInvitation: true }, tx, context);
  });
}

function promote(api) {
  const { meta, spec } = api.resultOf("GetNode", { nodeId: "n" }).node;
  return api.call("UpdateNode", {
    nodeId: "n",
    nodeVersion: meta.version,
    spec: { ...spec, desiredRole: "MANAGER" },
  });
}

/** A request that starts to use each feature, and the object that then uses it. */
const uses = {
  stateful: [service(label("sticky-volumes", "true")), "service db"],
  images: [push, "the swarm"],
  releases: [service(label("update-canary", "1")), "service db"],
  placement: [service(label("affinity", "service==cache")), "service db"],
  autoscale: [service(label("autoscale", "min=2,max=4,cpu=70")), "service db"],
  "volume-index": [swarm(label("sticky-volumes", "true")), "the swarm"],
  "route-options": [service(label("routes", "a.test:80 allow=10.0.0.0/8")), "service db"],
  "extended-routes": [service(label("routes", "*.a.test:80")), "service db"],
  backups: [
    service({ ...label("backup", "@daily"), ...label("backup-command", "dump") }),
    "service db",
  ],
  users: [
    handler(addUser, "AddUser", { name: "ann", grant: { role: "admin" }, keyId: "a".repeat(64) }),
    "the swarm",
  ],
  pods: [service({}, pod), "service db"],
  "join-tokens": [
    handler(issueJoinToken, "CreateJoinToken", { role: "worker", ttl: { seconds: 60 }, uses: 1 }),
    "the swarm",
  ],
  notifications: [
    handler(addReceiver, "AddReceiver", { name: "ops", format: "json", url: "https://a.test/" }),
    "the swarm",
  ],
  "receiver-options": [
    handler(addReceiver, "AddReceiver", { name: "ops", format: "json", deployments: true }),
    "the swarm",
  ],
  "stopped-services": [
    (api) => {
      const annotations = { name: "db", labels: label("stopped", "0") };
      return api.call("CreateService", { spec: { annotations, task: plain, global: {} } });
    },
    "service db",
  ],
  fencing: [service(label("stop-after", "20s")), "service db"],
  "floating-ip": [swarm(label("floating-ip", "192.0.2.10")), "the swarm"],
  readiness: [service(label("health-action", "unroute")), "service db"],
  "lan-networks": [
    network({
      driverConfig: { name: "macvlan", options: { parent: "eth0" } },
      ipam: { configs: [{ subnet: "10.1.0.0/24", range: "10.1.0.0/28" }] },
    }),
    "network lan",
  ],
  "encrypt-networks": [swarm(label("encrypt-networks", "true")), "the swarm"],
  "node-groups": [
    (api) => api.write((tx) => createNodeGroup({ ...newGroup, id: "g", name: "pool" }, tx)),
    "the swarm",
  ],
  "network-plugins": [
    network({ driverConfig: { name: "dhcp" }, network: "config" }),
    "network lan",
  ],
  "backup-history": [
    (api) => api.write((tx) => pinBackup(tx, { id: "b", service: "db" })),
    "the swarm",
  ],
  "backup-presets": [service(label("backup-method", "postgres")), "service db"],
  "login-clients": [
    handler(addLoginRule, "AddLoginRule", {
      rule: {
        name: "ops",
        kind: "people",
        issuer: "https://id.test",
        clientId: "swarm",
        claims: { groups: "ops" },
        grant: { role: "admin" },
      },
      clientSecret: "secret",
    }),
    "the swarm",
  ],
  directories: [deployInHome, "service db"],
  "safe-defaults": [swarm(label("defaults", "safe")), "the swarm"],
  clusters: [service(label("cluster", "ring")), "service db"],
  loans: [lend, "the swarm"],
  invitations: [invite, "the swarm"],
  "dns-challenges": [
    (api) => {
      const dns = { provider: "hook", domains: [], resolvers: [], server: "", timeoutMs: 0 };
      return api.write((tx) => configureDns(tx, { dns, credentials: "" }));
    },
    "the swarm",
  ],
  "gateway-isolation": [isolate, `service ${gatewayName}`],
};

/** Has a gateway, and a worker with every feature but one. */
function aSwarm(missing, isMixed) {
  const engine = {
    labels: label("features", leaderFeatures.filter((it) => it !== missing).join()),
  };
  const labels = label("allow-mixed-managers", String(isMixed));
  const gateway = { name: gatewayName, labels: label("gateway", "true") };
  return new ControlCaller()
    .add("cluster", aCluster({ spec: { annotations: { name: "default", labels } } }))
    .add("service", aService({ id: "gateway", spec: { annotations: gateway } }))
    .add("node", aNode({ id: "n", description: { hostname: "old", engine } }));
}

const accepted = expect.objectContaining({ ok: true });

function outcomeOf(verdict, isMixed, text) {
  const isAccepted = { warn: true, consent: isMixed, refuse: false }[verdict];
  return isAccepted
    ? accepted
    : expect.objectContaining({ ok: false, message: expect.stringContaining(text) });
}

test.each(leaderFeatures)("%s is judged by its row in both orders", (feature) => {
  const [use, user] = uses[feature];
  const { firstUse, promotion } = featureTable[feature];
  for (const isMixed of [false, true]) {
    const managerFirst = aSwarm(feature, isMixed);
    expect(promote(managerFirst)).toEqual(accepted);
    // `stack deploy` judges the first use of a home, because its --lenient also gives the consent.
    const verdict = feature === "directories" ? "warn" : firstUse;
    expect(use(managerFirst)).toEqual(outcomeOf(verdict, isMixed, ": old;"));

    const featureFirst = aSwarm(feature, isMixed);
    expect(use(featureFirst)).toEqual(accepted);
    const view = featureFirst.store.view();
    const reason = expect.stringContaining(`used by ${user}`);
    expect(judgePromotion(view, view.get("node", "n"))).toMatchObject([{ reason }]);
    expect(promote(featureFirst)).toEqual(outcomeOf(promotion, isMixed, `used by ${user}`));
  }
});

test.each(leaderFeatures)("%s needs no other feature, in either order", (feature) => {
  const [use] = uses[feature];
  // Options cannot be used without the feature that they belong to.
  const implied = {
    invitations: "users",
    "login-clients": "users",
    "receiver-options": "notifications",
  }[feature];
  for (const missing of leaderFeatures.filter((it) => it !== feature && it !== implied)) {
    for (const steps of [
      [use, promote],
      [promote, use],
    ]) {
      const api = aSwarm(missing, false);
      expect(steps.map((step) => step(api))).toEqual([accepted, accepted]);
      const view = api.store.view();
      expect(judgePromotion(view, view.get("node", "n"))).toEqual([]);
    }
  }
});

test.each([
  "join-tokens",
  "notifications",
  "receiver-options",
  "users",
  "lan-networks",
  "node-groups",
])("the leader returns a finding for %s only if a manager lacks it", (feature) => {
  const [use] = uses[feature];
  for (const missing of leaderFeatures) {
    const api = aSwarm(missing, false);
    promote(api);
    const outcome = use(api);
    expect(outcome.ok ? readFindings(outcome.value) : [outcome.finding]).toMatchObject(
      missing === feature ? [{ code: "unsupported-feature", subject: feature }] : [],
    );
  }
});

test("an expired invitation needs no manager's support", () => {
  const api = aSwarm("invitations", false);
  invite(api);
  const gaps = [0, 1].map((ms) => describeGap(api.store.view(), "invitations", 86_400_000 + ms));
  expect(gaps).toEqual([expect.any(String), undefined]);
});
