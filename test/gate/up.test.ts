// Creates and removes a swarm over SSH, on fresh Debian hosts with systemd, from the Debian package.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { makeDebianPackage } from "../../scripts/release/debian-package.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { readTree } from "../../scripts/release/read-tree.ts";
import { expectNativeModule } from "../lib/base/native-module.ts";
import { Operator } from "../lib/hosts/operator.ts";

const title = "swarmctl up and down";
const isPossible = await hasDebianHostsFor(title);
const names = ["host-1", "host-2"];

let hosts: DebianHosts;
let operator: Operator;
let up: string;

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    hosts = await DebianHosts.start(names);
    operator = await Operator.install(hosts);
    const [architecture, { version }] = [ownArchitecture(), readManifest()];
    const tree = await readTree(architecture, []);
    const deb = join(operator.temporaryDirectory, `swarmkit_${version}_${architecture}.deb`);
    writeFileSync(deb, await makeDebianPackage({ version, architecture, tree, timeSeconds: 0 }));
    up = `swarmctl up ${names.join(" ")} --package ${deb} --setting executor=process`;
  });

  afterAll(async () => {
    operator?.remove();
    await hosts?.destroy();
  });

  test("up installs the package and creates a swarm that runs tasks on both hosts", async () => {
    expect((await sh(up)).match(/ READY /g)).toHaveLength(2);
    await sh("swarmctl --host ssh://host-1 service create --name web --mode global none sleep 999");
    expect(await onEachHost("pgrep -cx sleep")).toEqual(["1\n", "1\n"]);
    expect(await onEachHost("systemctl is-enabled swarmd")).toEqual(["enabled\n", "enabled\n"]);
    expect(await onEachHost("dpkg -S /usr/bin/swarmd")).toEqual(
      names.map(() => "swarmkit: /usr/bin/swarmd\n"),
    );
    expect((await onEachHost("cat /etc/swarmkit/swarmd.conf")).join("")).not.toContain("SWMTKN");
    const [maps] = await onEachHost("cat /proc/$(systemctl show --value -p MainPID swarmd)/maps");
    const [log] = await onEachHost("journalctl -u swarmd -o cat");
    expectNativeModule("/usr/lib/swarmkit", maps, log);
  });

  test("a second up restarts nothing", async () => {
    const listProcesses = () => onEachHost("systemctl show -p MainPID swarmd; pgrep -x sleep");
    const before = await listProcesses();
    expect((await sh(up)).match(/ READY /g)).toHaveLength(2);
    expect(await listProcesses()).toEqual(before);
  });

  test("down stops the tasks and removes the programs, settings and state", async () => {
    await sh(`swarmctl down ${names.join(" ")} --purge --yes`);
    const paths = "/usr/bin/swarm* /etc/swarmkit /var/lib/swarm* /var/cache/swarm*";
    const left = `pgrep -x sleep; ls -d ${paths}; true`;
    expect(await onEachHost(left)).toEqual(["", ""]);
  });
});

async function sh(script: string): Promise<string> {
  const { status, stdout, stderr } = await operator.runScript(script);
  expect(status, stderr).toBe(0);
  return stdout;
}

function onEachHost(script: string): Promise<readonly string[]> {
  return Promise.all(names.map((name) => hosts.host(name).run("sh", "-c", script)));
}
