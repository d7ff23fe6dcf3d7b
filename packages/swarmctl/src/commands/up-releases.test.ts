// Tests how `up` compares a host's release with the one that it offers.
import { expect, test } from "vitest";
import { isDowngrade } from "../hosts/up/versions.ts";
import { aPackage, filesOf } from "../testing/fake-hosts.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

const dpkg = (version: string) => ({ program: "/usr/bin/swarmd", package: `installed ${version}` });
const npm = { program: "/usr/lib/node_modules/swarmkit/bin/swarmd" };
const both = { package: "installed 0.3.0", hidden: "/usr/bin/swarmd" };
const deb = "--upgrade --package 0.3.0.deb";

/** Runs `up` with the own release 0.3.0 against one host. Packages are named `VERSION.FORMAT`. */
async function up(
  flags: string,
  { version = "0.3.0", build = version, runs = version, ...facts },
  { settings = "", ...labels } = {},
) {
  const swarm = new FakeSwarmHosts(1, 0);
  Object.assign(swarm, labels);
  const member = swarm.member("m1");
  member.version = runs;
  member.settings += settings;
  member.facts = {
    swarmd: `swarmd swarmkit ${version}`,
    program: "/usr/local/bin/swarmd",
    "up-file": [...filesOf(build)].map(([path, value]) => `${value}  ${path}`).join("\n"),
    ...facts,
  };
  const sent: string[] = [];
  swarm.onRestart = (_, input) => {
    const [, release, format] = /^(\d\.\d\.\d)\.(.*)/.exec(input) ?? [];
    sent.push(format ?? "restart");
    member.version = release ?? version;
  };
  const readPackage = async (name: string) => {
    const [version, format] = [name.slice(0, 5), name.slice(6)];
    return aPackage({
      format,
      version,
      files: filesOf(version),
      load: async () => Buffer.from(name),
    });
  };
  const hosts = {
    ...swarm.access,
    readPackage,
    findOwnPackages: async () => [await readPackage("0.3.0.tar.gz")],
  };
  const result = await runSwarmctl(`up m1 ${flags}`, { hosts });
  return { ...result, sent, cell: /^m1 .*READY +(.*)$/m.exec(result.stdout)?.[1] };
}

test.each([
  [{}, "--upgrade", [], "0.3.0"],
  [{ version: "0.1.0" }, "--upgrade", ["tar.gz"], "0.1.0 -> 0.3.0"],
  [{ build: "other" }, "--upgrade", ["tar.gz"], "0.3.0 -> 0.3.0"],
  [{ runs: "0.1.0" }, "--upgrade", ["restart"], "0.1.0 -> 0.3.0"],
  [{ stale: "yes" }, "--upgrade", ["restart"], "0.3.0 -> 0.3.0"],
  [{}, "--upgrade --package 0.1.0.tar.gz", ["tar.gz"], "0.3.0 -> 0.1.0 (downgrade)"],
  [{}, deb, ["deb"], "0.3.0 -> 0.3.0"],
  [{}, `${deb} --package 0.3.0.tar.gz`, [], "0.3.0"],
  [both, deb, ["deb"], "0.3.0 -> 0.3.0"],
  [dpkg("0.3.0"), "--upgrade", [], "0.3.0"],
  [dpkg("0.3.0"), deb, [], "0.3.0"],
  [{ ...dpkg("0.3.0"), runs: "0.1.0" }, "--upgrade", ["restart"], "0.1.0 -> 0.3.0"],
  [{ ...dpkg("0.1.0"), "package-modified": "yes" }, deb, ["deb"], "0.3.0 -> 0.3.0"],
  [
    { ...dpkg("0.1.0"), version: "0.1.0" },
    `${deb} --package 0.3.0.tar.gz`,
    ["deb"],
    "0.1.0 -> 0.3.0",
  ],
  [
    { ...npm, "up-file": "0.3.0 lib/swarmkit/swarmd.cjs", stale: "yes" },
    deb,
    ["restart"],
    "0.3.0 -> 0.3.0",
  ],
])("a host with %j and %s gets %j", async (host, flags, sent, cell) => {
  const result = await up(flags, host);
  expect(result).toMatchObject({ exitCode: 0, sent, cell });
  expect(result.stderr.includes("m1: downgraded")).toBe(cell.includes("downgrade"));
  const { stdout } = await up(`${flags} --dry-run`, host);
  expect(stdout.trimEnd().endsWith(`  ${cell}`), stdout).toBe(true);
  expect(stdout.includes("nothing")).toBe(sent.length === 0);
});

test.each([
  [{ ...dpkg("0.1.0"), version: "0.1.0" }, "add --package swarmkit_0.3.0_amd64.deb"],
  [{ ...dpkg("0.1.0"), "package-modified": "yes" }, "add --package swarmkit_0.3.0_amd64.deb"],
  [{ ...npm, version: "0.1.0" }, "install the new release with npm"],
  [{ program: "/usr/local/sbin/swarmd", build: "other" }, "replace that file manually"],
])("the files of a host with %j are not overwritten", async (host, remedy) => {
  const stderr = expect.stringContaining(remedy);
  expect(await up("--upgrade", host)).toMatchObject({ exitCode: 1, sent: [], stderr });
});

test.each([
  [{}, undefined],
  [{ version: "0.1.0" }, "swarmd 0.1.0 is installed; add --upgrade to upgrade to 0.3.0"],
  [{ version: "0.10.0" }, "add --upgrade to downgrade to 0.3.0"],
  [{ build: "other" }, "another build of swarmd 0.3.0"],
  [{ runs: "0.1.0" }, "has not been restarted"],
  [{ "up-edited": "yes" }, "since /etc/swarmkit/swarmd.conf changed"],
  [both, "/usr/local/bin/swarmd hides the Debian package 0.3.0"],
  [{ rsync: "no" }, "rsync is not installed"],
])("without --upgrade, a host with %j gets the warning %j", async (host, text) => {
  const { stderr, ...result } = await up("", host);
  expect(result).toMatchObject({
    exitCode: 0,
    sent: [],
    cell: host.runs ?? host.version ?? "0.3.0",
  });
  expect(stderr.match(/^Warning: .*/gm)).toEqual(text ? [expect.stringContaining(text)] : null);
});

test.each([
  [{ runs: "0.1.0" }, "--upgrade", true],
  [{}, "--setting log-level=debug", true],
  [{ version: "0.1.0" }, "--setting log-level=debug", false],
])("a host with %j and %s gets libatomic only to start new files", async (host, flags, gets) => {
  const { stdout } = await up(`${flags} --dry-run`, { ...host, "up-lacks-libatomic": "yes" });
  expect(stdout).toMatch(/^m1 /m);
  expect(stdout.includes("install libatomic")).toBe(gets);
});

test("only --upgrade restarts swarmd into another release", async () => {
  const [host, flags] = [{ version: "0.1.0", runs: "0.3.0" }, "--setting log-level=debug"];
  const stderr = expect.stringContaining("0.3.0 is running, but the files of 0.1.0 are installed");
  expect(await up(flags, host)).toMatchObject({ exitCode: 1, sent: [], stderr });
  const upgraded = await up(`${flags} --upgrade`, host);
  expect(upgraded).toMatchObject({ exitCode: 0, sent: ["tar.gz", "restart"] });
});

test.each([
  ...["encrypt-networks", "sticky-volumes"].map((name) => [
    `cluster update --${name}=false`,
    (isOn) => ({ clusterLabels: { [`swarmkit.ts.${name}`]: String(isOn) } }),
  ]),
  [
    "gateway enable --isolate=false",
    (isOn) => ({ gatewayLabels: { "swarmkit.ts.gateway": isOn ? "isolated" : "true" } }),
  ],
  [
    "network plugins (used by network lan)",
    (isOn) => {
      const spec = {
        annotations: { name: "lan" },
        driverConfig: { name: "dhcp" },
        network: "config",
      };
      return { networks: isOn ? [{ spec }] : [] };
    },
  ],
  ["--setting-rm listen-users", (isOn) => ({ settings: isOn ? "listen-users = :4243\n" : "" })],
])("a downgrade below 0.4.0 waits for %s", async (remedy, toState) => {
  const downgrade = (to, isOn) =>
    up(`--upgrade --package ${to}.tar.gz`, { version: "0.5.0" }, toState(isOn));
  const stderr = expect.stringContaining(remedy);
  expect(await downgrade("0.3.0", true)).toMatchObject({ exitCode: 1, sent: [], stderr });
  const warned = { exitCode: 0, stderr: expect.stringContaining("Warning: an older release") };
  expect(await downgrade("0.3.0", false)).toMatchObject(warned);
  expect(await downgrade("0.4.0", true)).toMatchObject(warned);
});

test("an upgrade says that the web UI has the previous release", async () => {
  const web = { webEnvironment: ["SWARM_WEB_ORIGIN=https://ops.example.com"] };
  const warning = "run 'swarmctl web enable'";
  expect((await up("--upgrade", { version: "0.1.0" }, web)).stderr).toContain(warning);
  expect((await up("--upgrade", { version: "0.1.0" })).stderr).not.toContain(warning);
  expect((await up("--upgrade", {}, web)).stderr).not.toContain(warning);
});

test("every earlier version in a sorted list counts as a downgrade", () => {
  const versions = ["0.3.0", "0.9.1", "0.10.0-rc.2", "0.10.0-rc.10", "0.10.0", "1.0.0+build"];
  for (const [from, before] of versions.entries()) {
    const expected = versions.map((_, to) => to < from);
    expect(versions.map((after) => isDowngrade(before, after))).toEqual(expected);
  }
});
