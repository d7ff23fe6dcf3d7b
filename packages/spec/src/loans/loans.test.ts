import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { homeRecords } from "../local-data/directories.ts";
import { joinMembers, mainRole } from "../pods/members.ts";
import { claimKey, claimRecords } from "../records/ownership.ts";
import { toSwarmState } from "../swarm-state.ts";
import { findLoan, formatLoan, givesRoot, parseLoan, toLoanClaim, toMountUse } from "./index.ts";

test.each([
  ["mount/a:/srv/x/", "mount/a:/srv/x"],
  ["mount/@all:/:rslave,ro", "mount/@all:/:ro,rslave"],
  [
    "mount/node.labels.a==b,node.role!=manager:/x y",
    "mount/node.labels.a==b,node.role!=manager:/x y",
  ],
  ["device/a:/dev/x:mwr", "device/a:/dev/x"],
  ["device/a:/dev/x:wr", "device/a:/dev/x:rw"],
  ["device/a:nvidia.com/gpu=0:1", "device/a:nvidia.com/gpu=0:1"],
])("%s is named %s", (text, name) => {
  expect(formatLoan(parseLoan(text).value)).toBe(name);
});

const homes = "/home";

test.each([
  ...["/", "/var", "/etc", "/run", "/proc/1", homes].map((it) => [`${it}:ro`, true]),
  ...["/var/run/docker.sock", "/srv/docker.sock", "/var/lib/swarmd/raft"].map((it) => [
    `${it}:ro`,
    true,
  ]),
  ...["/etc/cron.d", "/usr/bin", "/etc/localtime", "/var/lib/docker/volumes/x", "/tmp"].map(
    (it) => [it, true],
  ),
  ...["/etc/localtime:ro", "/usr/share/fonts:ro", "/srv/shop", "/etcetera"].map((it) => [
    it,
    false,
  ]),
  ...["/var/lib/shop", "/var/log/shop", "/run/media/disk"].map((it) => [it, false]),
  ...[`${homes}/ann`, "/root"].flatMap((home) => [
    [`${home}:ro`, true],
    [`${home}/.ssh:ro`, true],
    [`${home}/shop/data`, false],
  ]),
])("a mount of %s gives root: %s", (path, isRoot) => {
  expect(givesRoot(toSwarmState({}), parseLoan(`mount/a:${path}`).value)).toBe(isRoot);
});

test.each([
  ...["/dev", "/dev/mem", "/dev/sda1", "/dev/nvme0n1", "/dev/disk/by-id/x"].map((it) => [it, true]),
  ...["/dev/ttyUSB0", "/dev/dri", "/dev/video0", "nvidia.com/gpu=0"].map((it) => [it, false]),
])("the device %s gives root: %s", (path, isRoot) => {
  expect(givesRoot(toSwarmState({}), parseLoan(`device/a:${path}`).value)).toBe(isRoot);
});

test.each([
  { main: ["/shop/data", "/lent"], sidecar: [], isLent: true },
  { main: ["/shop/data"], sidecar: ["/lent"], isLent: true },
  // A hook of this service would have /lent, and nothing to keep it at the home.
  { main: ["/lent"], sidecar: ["/shop/data"], isLent: false },
  { main: ["/lent"], sidecar: [], isLent: false },
])("the home stands for a constraint: %j", ({ isLent, main, sidecar }) => {
  const toTask = (paths) =>
    getCodec("TaskSpec").create({
      container: { image: "a", mounts: paths.map((source) => ({ source, target: source })) },
    });
  const task = joinMembers([
    { ...mainRole, name: "web", spec: toTask(main) },
    { ...mainRole, name: "side", kind: "SIDECAR", spec: toTask(sidecar) },
  ]);
  const claim = toLoanClaim({ ...parseLoan("mount/a:/lent").value, stack: "shop", nodeId: "1" });
  const home = { nodeId: "1", paths: ["/shop/data"] };
  const resource = [
    claimRecords.write(claimKey(claim), claim),
    homeRecords.write("shop", home),
  ].map((annotations) => getCodec("Resource").create({ id: annotations.name, annotations }));
  const state = toSwarmState({ node: [getCodec("Node").create({ id: "1" })], resource });
  const annotations = { name: "shop_web", labels: { "com.docker.stack.namespace": "shop" } };
  const use = toMountUse(getCodec("Mount").create({ source: "/lent" }));
  const loan = findLoan(state, { stack: "shop", spec: { annotations, task } }, use);
  expect(loan !== undefined).toBe(isLent);
});
