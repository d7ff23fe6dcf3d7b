// Installs a release's Debian package on fresh hosts and follows a new user's first steps with its systemd unit.
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { makeDebianPackage } from "../../scripts/release/debian-package.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { readTree } from "../../scripts/release/read-tree.ts";
import { readTutorialStep } from "../lib/apps/shop-tutorial.ts";

const isPossible = await hasDebianHostsFor("the Debian package on bare hosts");
const architecture = process.arch === "arm64" ? "arm64" : "amd64";

describe.skipIf(!isPossible)("two hosts with the Debian package", () => {
  let hosts: DebianHosts;

  async function ssh(host: string, command: string, input: Uint8Array | string = "") {
    return (await runOrThrow(join(hosts.sshDir, "ssh"), [host, command], { input })).stdout;
  }

  async function startNode(host: string, settings: readonly string[]): Promise<void> {
    const lines = [`listen-remote-api = ${hosts.host(host).address}:4242`, "executor = process"];
    const write = "umask 077; mkdir -p /etc/swarmkit; cat > /etc/swarmkit/swarmd.conf";
    await ssh(host, write, `${[...lines, ...settings].join("\n")}\n`);
    await ssh(host, "systemctl enable --now swarmd");
  }

  const listTasks = (host: string) => ssh(host, "pgrep -x sleep || true");

  beforeAll(async () => {
    const { version } = readManifest();
    const tree = await readTree(architecture);
    const bytes = await makeDebianPackage({ version, architecture, tree, timeSeconds: 0 });
    hosts = await DebianHosts.start(["first", "second"]);
    const upload = `set -e; cd /tmp; cat > swarmkit_${version}_${architecture}.deb`;
    const install = `${upload}\n${readTutorialStep("Install swarmctl")}`;
    await Promise.all(["first", "second"].map((host) => ssh(host, install, bytes)));
  });

  afterAll(async () => {
    await hosts?.destroy();
  });

  test("form a swarm that runs a service", async () => {
    await startNode("first", []);
    const token = (await ssh("first", "swarmctl cluster join-token --quiet worker")).trim();
    const manager = `${hosts.host("first").address}:4242`;
    await startNode("second", [`join-addr = ${manager}`, `join-token = ${token}`]);
    await ssh(
      "first",
      "swarmctl service create --name web --replicas 4 --replicas-max-per-node 2 none sleep infinity",
    );
    expect(await ssh("first", "swarmctl service ls")).toMatch(/web +none +4\/4/);
    expect((await listTasks("second")).split("\n")).toHaveLength(3);
  });

  test("keep their tasks running while the systemd unit restarts", async () => {
    const before = await listTasks("second");
    await ssh("second", "systemctl stop swarmd");
    expect(await listTasks("second")).toBe(before);
    await ssh("second", "systemctl start swarmd");
    expect(await listTasks("second")).toBe(before);
  });

  test("restart their tasks after a power failure", async () => {
    await hosts.host("second").cutPower();
    await hosts.host("second").start();
    const check = async () =>
      (await listTasks("second")).split("\n").length === 3 ? true : undefined;
    await waitUntil(check, { what: "two tasks on the second host", timeoutMs: 60_000 });
  });
});
