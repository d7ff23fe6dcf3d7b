// Loses every host of examples/shop, and recovers it on other hosts from the recovery kit alone. The tests run in order.
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { Minio } from "../../scripts/lib/hosts/minio.ts";
import { bucketHost, type LostShop, loseShop, prepareNewHost } from "../lib/apps/lost-shop.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { DebianHosts, hasDebianHostsFor } from "../lib/hosts/debian-hosts.ts";
import { Operator } from "../lib/hosts/operator.ts";
import { offerRestic } from "../lib/hosts/restic-source.ts";

const what = "swarmctl up --restore";
const isPossible =
  hasGoEngine("up-restore.test.ts") &&
  hasShopProgramsFor(what) &&
  hasProgramsFor(what, ["restic"]) &&
  hasCondaProgramsFor(what, ["minio"]) &&
  (await hasDebianHostsFor(what));

const names = ["new-1", "new-2", "new-3"];
/** It takes the place of the database's host. */
const successor = "new-2";
const setupMs = 600_000;

let directory: string;
let lost: LostShop;
let hosts: DebianHosts;
let operator: Operator;
let minio: Minio;

const pathOf = (name: string) => join(directory, name);
const restore = (kit = "recovery-kit.txt") => ["up", ...names, "--restore", pathOf(kit)];
const onFirst = (script: string) => hosts.host("new-1").run("sh", "-c", script);

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "swarmkit-recovery-"));
    lost = await loseShop(directory);
  }, setupMs);
  beforeAll(startNewHosts, setupMs);
  afterAll(async () => {
    await minio?.kill();
    await hosts?.destroy();
    operator?.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  test("gives restic's reason for a wrong password, and creates no swarm", useWrongPassword);
  test("finishes the recovery after it was killed", resumeRecovery, setupMs);
  test("leaves a shop that answers by HTTPS with its orders and its certificate", expectShop);
  test("restores the secret and the dumps", async () => {
    const exec = "--host ssh://new-1 task exec shop_web.1 cat /run/secrets/db-password";
    expect((await operator.run(exec.split(" "))).stdout).toBe(lost.password);
    const dumps = "/var/lib/docker/volumes/shop_db-dumps/_data";
    expect(await hosts.host(successor).run("ls", dumps)).toMatch(/^shop-\w+\.dump\n$/);
  });
});

async function startNewHosts(): Promise<void> {
  hosts = await DebianHosts.start(names, bucketHost.number);
  operator = await Operator.install(hosts);
  const { address } = bucketHost;
  minio = new Minio({ launcher: hosts.launcher, address, directory: pathOf("bucket") });
  await minio.start();
  await Promise.all(names.map((name) => prepareNewHost(hosts.host(name), name === successor)));
  await Promise.all(names.map((name) => offerRestic(hosts.host(name))));
}

async function useWrongPassword(): Promise<void> {
  const kit = readFileSync(pathOf("recovery-kit.txt"), "utf8");
  writeFileSync(pathOf("wrong.txt"), kit.replace(/(RESTIC_PASSWORD=).*/, "$1mistyped"));
  const { status, stderr } = await operator.run(restore("wrong.txt"));
  expect(stderr).toMatch(/^new-1: .*restic: wrong password/m);
  expect(stderr.match(/: installed restic$/gm)).toHaveLength(3);
  expect(status).toBe(1);
  const left = "ls /etc/swarmkit/* /run/*-kit /var/lib/swarmd/certificates/*";
  expect(await onFirst(`${left}; systemctl is-enabled swarmd; true`)).toBe("disabled\n");
}

async function resumeRecovery(): Promise<void> {
  const killed = operator.start(restore());
  const closed = once(killed, "close");
  const hasKit = async () => (await onFirst("stat -c %a /run/*-kit; true")) || undefined;
  const mode = await waitUntil(hasKit, { what: "the kit to arrive", timeoutMs: 120_000 });
  killed.kill("SIGKILL");
  expect([mode, await closed]).toEqual(["600\n", [null, "SIGKILL"]]);
  const { status, stderr, stdout } = await operator.run(restore());
  expect(status, stdout + stderr).toBe(0);
  expect(stdout.match(/manager.*READY /gm)).toHaveLength(3);
  expect(stdout).toMatch(/shop_db: restored from its backup/);
  expect(stdout).toContain(`${successor} takes the place of host-2`);
  expect(stderr).toMatch(/^shop_db: /m);
  expect(await onFirst("ls /run/*-kit; grep -r restore /etc/swarmkit; true")).toBe("");
}

async function expectShop(): Promise<void> {
  const [program = "", ...launcher] = hosts.launcher;
  const curl = ["curl", "-fs", "-m", "10", "--noproxy", "*", "--cacert", pathOf("root.pem")];
  for (const name of names) {
    const route = ["--connect-to", `::${hosts.host(name).address}:`, "https://shop.example.com/"];
    const request = async () => {
      const answer = await run(program, [...launcher, ...curl, "-w", "%{certs}", ...route]);
      return answer.status === 0 ? answer.stdout : undefined;
    };
    // A gateway task that has just started receives its routes a moment later.
    const answer = await waitUntil(request, { what: `the shop on ${name}`, timeoutMs: 30_000 });
    expect(answer).toContain('"orders": 2');
    expect(answer).toContain(lost.certificate);
  }
}
