import { reportedLabels } from "@swarmkit/spec/labels";
import { joinMembers, listMembers, mainRole } from "@swarmkit/spec/pods";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aNode, aService } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { StatefulWorld, toPolicyLabels } from "../../testing/stateful-world.ts";
import { createJob } from "../releases/runs.ts";
import { isOwnBackup } from "./verification.ts";
import { planVerification, removeVerifiers, toVerifierSpec } from "./verify-loader.ts";

const staging = "swarmkit-verify.1.0.incoming-0123abcd";
const access = toPolicyLabels({
  privileged: "true",
  devices: "/dev/sda",
  pid: "host",
  ipc: "host",
});
const nfs = { driverConfig: { name: "local", options: { type: "nfs" } } };
const mounts = [
  { type: "VOLUME", source: "data", target: "/data" },
  { type: "BIND", source: "/srv/conf", target: "/conf" },
  { type: "BIND", source: "/var/run/docker.sock", target: "/a", readonly: true },
  { type: "BIND", source: "/srv/sockets", target: "/b", readonly: true },
  { type: "VOLUME", source: "other", target: "/c", readonly: true },
  { type: "VOLUME", source: "", target: "/d", volumeOptions: nfs },
  { type: "CLUSTER", source: "shared", target: "/e" },
];

test.each([
  ["a dump", { words: ["load"] }, 2],
  ["an archive", undefined, 1],
])("no container that verifies %s can reach the host or live data", (_, dump, memberCount) => {
  const capabilityAdd = ["CAP_CHOWN", "CAP_SYS_ADMIN", "ALL"];
  const container = { mounts, capabilityAdd, labels: { ...access, "traefik.enable": "true" } };
  const annotations = { name: "db", labels: access };
  const plain = aService({
    id: "db",
    spec: { annotations, task: { container, networks: [{ target: "host" }] } },
  });
  const main = { ...mainRole, name: "db", spec: plain.spec.task };
  const task = joinMembers([main, { ...main, name: "init", kind: "PRE_START", parent: "db" }]);
  const service = { ...plain, spec: { ...plain.spec, task } };
  const harness = new ComponentHarness([]);
  harness.create("service", service);
  const target = { slot: 1, nodeId: "node", fills: [{ name: "scratch", source: "data" }], dump };
  const loader = { id: "job", staged: [{ source: "data", staging }], inertPaths: ["/srv/conf"] };
  const job = toVerifierSpec(harness.view, service, target, loader);
  expect(listMembers(job.task)).toHaveLength(memberCount);
  for (const { spec } of listMembers(job.task)) {
    expect(spec.networks).toEqual([]);
    expect(spec.container.labels).toEqual(toPolicyLabels({ "network-mode": "none" }));
    expect(spec.container.capabilityAdd).toEqual(["CAP_CHOWN"]);
    expect(spec.container.mounts).toMatchObject([
      { source: staging, readonly: false },
      { source: "/srv/conf", readonly: true, bindOptions: { nonrecursive: true } },
    ]);
  }
  harness.change((tx) => createJob(tx, "job", job, 0));
  harness.change(removeVerifiers);
  expect(harness.view.find("service", { by: "all" }).map(({ id }) => id)).toEqual(["db"]);
});

test.each([
  ["shop", 0, true],
  ["shop_eu", 0, false],
  ["", 0, false],
  ["", 5000, true],
])(
  "a backup of stack %j at %i ms belongs to a later service of shop: %s",
  (stack, timeMs, isOwn) => {
    const spec = { annotations: { labels: { [stackLabel]: "shop" } } };
    const service = aService({ spec, meta: { createdAt: { seconds: 5 } } });
    expect(isOwnBackup(service, { stack, timeMs })).toBe(isOwn);
  },
);

test.each([
  ["command", "/db.1.dump", "check", true],
  ["command", "/db.1.dump", "", false],
  ["command", "/db.1.postgres.sql", "check", false],
  ["live", "/db.1.data.tar", "check", false],
])(
  "without volumes, the %s backup %s with verify command %j is verified: %s",
  (method, path, check, isVerified) => {
    const labels = toPolicyLabels({ "restore-command": "load", "verify-command": check });
    const service = aService({ spec: { annotations: { name: "db", labels } } });
    const harness = new ComponentHarness([]);
    const engine = { labels: { [reportedLabels.features]: leaderFeatures.join() } };
    harness.create("node", aNode({ description: { engine }, status: { state: "READY" } }));
    harness.create("service", service);
    const plan = planVerification(harness.view, service, { method, files: [{ slot: 1, path }] });
    expect(plan).toMatchObject(
      isVerified
        ? { value: [{ fills: [], dump: { words: ["load"] } }] }
        : { message: "the service has no volume to restore into" },
    );
  },
);

test.each([
  [{}, "nothing says how to load the dump; set --restore-command"],
  [{ "restore-command": "load" }, "node node-1 runs an older swarmd; upgrade it"],
])("on a node that cannot verify, the refusal of a dump with %o is: %s", (policies, message) => {
  const world = new StatefulWorld(1);
  world.deploy(1, { hasVolume: true, policies });
  const features = leaderFeatures.filter((it) => it !== "backup-history");
  world.describe("node-1", { [reportedLabels.features]: features.join() });
  const { view } = world.harness;
  const backup = { method: "command", files: [{ slot: 1, path: "/web.1.dump" }] };
  expect(planVerification(view, view.get("service", "service-1"), backup).message).toBe(message);
});

test("a backup of a service outside any stack belongs to a later one that is outside too", () => {
  const service = aService({ meta: { createdAt: { seconds: 5 } } });
  expect(["", "shop"].map((stack) => isOwnBackup(service, { stack, timeMs: 0 }))).toEqual([
    true,
    false,
  ]);
});
