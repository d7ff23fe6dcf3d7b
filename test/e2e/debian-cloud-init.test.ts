// Fresh hosts boot with Debian's cloud-init, whose only data source is a local NoCloud seed, and join with expiring tokens.
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packTar } from "../../packages/swarmctl/src/local/tar.ts";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { makeSmallPackage, readSmallTree } from "../../scripts/debian-hosts/small-release.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { compress } from "../../scripts/release/compress.ts";
import { removeLibatomic } from "../lib/hosts/package-source.ts";

const isPossible = await hasDebianHostsFor("joining through cloud-init", "cloud-init");
const settingsFile = "/etc/swarmkit/swarmd.conf";
/** Text that a shell, YAML or curl would change if it were not quoted. */
const awkward = "$HOME'\"`id`$(id){a,b}[1]&;x";
const timeoutMs = 120_000;

let hosts: DebianHosts;
const digests = { deb: "", archive: "" };

const onManager = (...words: string[]) => hosts.host("manager").run(...words);
const ctl = (line: string, ...more: string[]) => onManager("swarmctl", ...line.split(" "), ...more);
const untilPrints = (line: string, wanted: RegExp) =>
  waitUntil(async () => wanted.test(await ctl(line)) || undefined, {
    what: `${wanted}`,
    timeoutMs,
  });

function createUserData(kind: keyof typeof digests, ...flags: string[]): Promise<string> {
  const url = `http://${hosts.host("manager").address}:8000/${kind}${awkward}`;
  const line = `cluster join-token worker --format cloud-init --setting executor=process --package-url ${url} --package-sha256 ${digests[kind]}`;
  return ctl(line, ...flags);
}

/** Boots the host as a new instance, and returns cloud-init's status and output. */
async function boot(name: string, userData: string): Promise<string> {
  const host = hosts.host(name);
  await host.run("sh", "-c", "systemctl disable --now swarmd; : >/var/log/cloud-init-output.log");
  const seed = host.pathOf("/var/lib/cloud/seed/nocloud");
  mkdirSync(seed, { recursive: true });
  writeFileSync(`${seed}/meta-data`, `instance-id: ${randomUUID()}\nlocal-hostname: ${name}\n`);
  writeFileSync(`${seed}/user-data`, userData);
  rmSync(host.pathOf("/etc/cloud/cloud-init.disabled"), { force: true });
  // The minimal image has no locales.
  writeFileSync(host.pathOf("/etc/cloud/cloud.cfg.d/99_locale.cfg"), "locale: false\n");
  // A failed join leaves the host degraded, which callers check through cloud-init's status.
  await host.restart().catch((error) => expect(error.message).toContain("cloud-final.service"));
  return await host.run("sh", "-c", "cloud-init status --long; cat /var/log/cloud-init-output.log");
}

async function expectRefusal(name: string, output: string, cause: string): Promise<void> {
  expect(output).toContain(`the join token ${cause}`);
  const unit = await hosts.host(name).run("systemctl", "show", "swarmd");
  expect(unit.split("\n")).toEqual(
    expect.arrayContaining(["ActiveState=failed", "ExecMainStatus=3"]),
  );
}

async function createToken(ttl: string): Promise<string> {
  return `${/SWMTKN[\w-]+/.exec(await ctl(`cluster join-token worker --ttl ${ttl}`))}`;
}

/** Gives another token to a host whose join has failed, as the manual advises. That is much quicker than a boot. */
function retry(name: string, token: string): Promise<string> {
  const script = `sed -i '/^join-token/d' ${settingsFile}; echo "join-token = $0" >>${settingsFile}
    systemctl reset-failed swarmd; systemctl start swarmd; journalctl --sync; journalctl -u swarmd`;
  return hosts.host(name).run("sh", "-c", script, token);
}

async function startLab(): Promise<void> {
  const tree = await readSmallTree();
  const packages = {
    deb: await makeSmallPackage(),
    archive: await compress(
      packTar(
        tree.map((file) => ({ type: "file", ...file })),
        0,
      ),
    ),
  };
  hosts = await DebianHosts.start(["manager", "one", "two", "three"], "cloud-init");
  for (const name of ["one", "two"]) await removeLibatomic(hosts.host(name));
  const manager = hosts.host("manager");
  for (const kind of ["deb", "archive"] as const) {
    writeFileSync(manager.pathOf(`/srv/${kind}${awkward}`), packages[kind]);
    digests[kind] = createHash("sha256").update(packages[kind]).digest("hex");
  }
  await onManager("systemd-run", "python3", "-m", "http.server", "--directory", "/srv");
  await onManager("dpkg", "--install", `/srv/deb${awkward}`);
  await onManager("mkdir", "-p", "/etc/swarmkit");
  writeFileSync(
    manager.pathOf(settingsFile),
    `listen-remote-api = ${manager.address}:4242\nlisten-users = ${manager.address}:4243\nexecutor = process\n`,
  );
  await onManager("systemctl", "start", "swarmd");
}

describe.skipIf(!isPossible)("cloud-init", { timeout: 300_000 }, () => {
  let loser = "";
  beforeAll(startLab, 600_000);
  afterAll(() => hosts?.destroy());

  test("installs nothing if the checksum differs", async () => {
    const output = await boot(
      "one",
      await createUserData("deb", "--package-sha256", "0".repeat(64)),
    );
    expect(output).toMatch(/status: error.*the package was not installed: its SHA-256 is/s);
    expect(existsSync(hosts.host("one").pathOf("/usr/lib/swarmkit"))).toBe(false);
  });

  test("installs the Debian package, joins past a dead manager, and reboots with the used token", async () => {
    const directory = `/run/é: ${awkward}`;
    const userData = await createUserData(
      "deb",
      "--label",
      "zone=a",
      "--setting",
      `csi-dir=${directory}`,
    );
    const output = await boot(
      "one",
      userData.replace("join-addr = ", `$&${hosts.host("two").address}:4242,`),
    );
    expect(output).toMatch(/status: done.*DataSourceNoCloud/s);
    const host = hosts.host("one");
    expect(readFileSync(host.pathOf(settingsFile), "utf8")).toContain(`= ${directory}\n`);
    await host.run("cloud-init", "schema", "--system");
    await host.restart();
    await ctl("service create --name web --constraint node.labels.zone==a none sleep infinity");
    await host.run("pgrep", "-x", "sleep");
  });

  test("admits one of two hosts that race for a token, from the archive", async () => {
    const userData = await createUserData("archive");
    const [two, three] = await Promise.all([boot("two", userData), boot("three", userData)]);
    loser = two.includes("status: done") ? "three" : "two";
    expect(loser === "two" ? three : two).toContain("status: done");
    expect(loser === "two" ? two : three).toContain("status: error");
    await expectRefusal(loser, loser === "two" ? two : three, "has already been used");
    expect((await ctl("node ls -q")).trim().split("\n")).toHaveLength(3);
  });

  test("fails with an expired token", async () => {
    const token = await createToken("1s");
    await untilPrints("cluster token ls", /expired/);
    await expectRefusal(loser, await retry(loser, token), "has expired");
  });

  test("fails with a revoked token, also after an earlier backup is restored", async () => {
    // The first user starts the audit log.
    await ctl("user add ci --role viewer --expires 1d");
    const token = await createToken("2h");
    const id = (await ctl("cluster token ls -q")).trim().split("\n").at(-1);
    await ctl("cluster snapshot save /var/backup");
    await ctl(`cluster token revoke ${id}`);
    await expectRefusal(loser, await retry(loser, token), "was revoked;");
    const audit = await onManager("sh", "-c", "swarmctl audit --format json; journalctl -u swarmd");
    for (const verb of ["Create", "Revoke"])
      expect(audit).toMatch(new RegExp(`${verb}JoinToken.*${id}`));
    expect(audit).not.toContain("SWMTKN");
    const restore = `systemctl stop swarmd; rm -r /var/lib/swarmd; echo restore = /var/backup >>${settingsFile}; systemctl start swarmd`;
    await onManager("sh", "-ec", restore);
    await expectRefusal(
      loser,
      await retry(loser, token),
      "was revoked when the swarm was restored",
    );
  });

  test("joins a manager whose address is not in the user data", async () => {
    const url = `http://${hosts.host("manager").address}:8000/archive${awkward}`;
    const userData = await ctl(
      `cluster join-token manager --format cloud-init --package-url ${url} --package-sha256 ${digests.archive}`,
    );
    expect(await boot(loser, userData)).toContain("status: done");
    await untilPrints("node ls --format json", new RegExp(`"${hosts.host(loser).address}:4242"`));
  });
});
