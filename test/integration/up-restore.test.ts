// Loses the host of the tutorial's shop, and recovers it on other hosts from the recovery kit alone. The tests run in order.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { Minio } from "../../scripts/lib/hosts/minio.ts";
import { startPebble } from "../lib/apps/debian-pebble.ts";
import { type LostShop, loseShop, prepareHost, psql } from "../lib/apps/lost-shop.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { Operator } from "../lib/hosts/operator.ts";

const what = "swarmctl up --restore";
const isPossible =
  hasGoEngine("up-restore.test.ts") &&
  hasProgramsFor(what, ["openssl", "pebble", "restic"]) &&
  hasCondaProgramsFor(what, ["minio", "traefik"]) &&
  (await hasDebianHostsFor(what));

const lostName = "host-2";
/** The first host runs the recovery. The first by name takes the lost one's place, so the volumes go to another node. */
const names = ["new-2", "new-1", "new-3"];
const setupMs = 600_000;

let lost: LostShop;
let hosts: DebianHosts;
let operator: Operator;
let minio: Minio;
let pebble: Pebble;

const restore = (kit = lost.kitPath) => ["up", ...names, "--restore", kit];
const onFirst = (script: string) => hosts.host("new-2").run("sh", "-c", script);
const ctl = async (line: string) =>
  (await operator.runScript(`swarmctl --host ssh://new-1 ${line}`)).stdout;

describe.runIf(isPossible)(what, () => {
  beforeAll(prepareLoss, setupMs);
  afterAll(async () => {
    pebble?.stop();
    await minio?.kill();
    await hosts?.destroy();
    operator?.remove();
  });

  test("gives restic's reason for a wrong password, and creates no swarm", useWrongPassword);
  test("finishes the recovery after it was killed", resumeRecovery, setupMs);
  test("leaves a shop that answers by HTTPS with its image and its certificate", expectShop);
  test("restores the orders, the secret and the dumps", async () => {
    expect(await ctl(`${psql} 'SELECT count(*) FROM orders'`)).toBe("2\n");
    expect(await ctl("task exec shop_web.1 cat /run/secrets/db-password")).toBe(lost.password);
    const dumps = await hosts
      .host("new-1")
      .run("ls", "/var/lib/docker/volumes/shop_db-dumps/_data");
    expect(dumps).toMatch(/^shop-\w+\.dump\n$/);
  });
});

async function prepareLoss(): Promise<void> {
  const all = [lostName, ...names];
  hosts = await DebianHosts.start(all);
  operator = await Operator.install(hosts);
  await Promise.all(
    all.map((name) => prepareHost(hosts.host(name), [lostName, "new-1"].includes(name))),
  );
  pebble = await startPebble(hosts, lostName, operator.temporaryDirectory);
  const directory = join(operator.temporaryDirectory, "bucket");
  minio = new Minio({ launcher: hosts.launcher, address: pebble.address, directory });
  await minio.start();
  lost = await loseShop(hosts.host(lostName), operator, { minio, pebble });
  // The recovered swarm cannot order another certificate.
  pebble.stop();
}

async function useWrongPassword(): Promise<void> {
  const kit = readFileSync(lost.kitPath, "utf8");
  const wrong = `${lost.kitPath}.wrong`;
  writeFileSync(wrong, kit.replace(/(RESTIC_PASSWORD=).*/, "$1mistyped"));
  const { status, stderr } = await operator.run(restore(wrong));
  expect(stderr).toMatch(/^new-2: .*restic: wrong password/m);
  expect(stderr).toMatch(/^new-2: installed restic$/m);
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
  expect(stdout).toContain(`new-1 takes the place of ${lostName}`);
  expect(stderr).toMatch(/^shop_db: /m);
  expect(await onFirst("ls /run/*-kit; grep -r restore /etc/swarmkit; true")).toBe("");
}

async function expectShop(): Promise<void> {
  for (const name of names) {
    const flags = ["root.pem", "--fail", "-w", "%{certs}"];
    const request = () =>
      pebble.curl(hosts.host(name).address, "https://shop.example.com/", ...flags);
    // A gateway task that has just started receives its routes a moment later.
    const answer = await vi.waitFor(request, { timeout: 30_000, interval: 500 });
    expect(answer).toBe(`shop\n${lost.certificate}`);
  }
}
