// A deployer that has only a credential ships examples/shop over TLS, from a machine outside the swarm. The tests run in
// order. Every command of a deployer must also be free of warnings, which a missing right could cause.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, ShopLab } from "../lib/apps/shop-lab.ts";

const what = "a deployer's release";
const isPossible =
  hasGoEngine("shop-deployer.test.ts") && hasNetworkLabFor(what) && hasShopProgramsFor(what);

const host = "shop.example.com";
// The lab has no registry.
const deploy = "stack deploy --resolve-image never -f compose.yaml -f https.yaml shop";

let lab: ShopLab;
let pebble: Pebble;
const credentials = { ci: "", blogger: "" };
type User = keyof typeof credentials;

beforeAll(async () => {
  if (!isPossible) return;
  const flags = [
    "--listen-users",
    "0.0.0.0:4243",
    "--listen-docker-api",
    "unix:///run/docker/swarm.sock",
  ];
  lab = await ShopLab.start({ flags });
  await lab.startWorkstation();
  pebble = await lab.startPebble();
  await lab.runStep("swarmctl gateway enable --email ops@example.com");
  const add = async (line: string) => (await asRoot(`user add ${line} --role deployer`)).trim();
  credentials.ci = await add(`ci --stack shop --route ${host} --port 8000`);
  credentials.blogger = await add("blogger --stack blog");
});

afterAll(() => lab?.destroy());

describe.runIf(isPossible)("a deployer", () => {
  test("builds and deploys the shop, with its hook, port and route", async () => {
    await must("ci", deploy);
    await untilRelease("1");
    expect(await must("ci", "job logs shop_web")).toContain("the schema is up to date");
    expect(await must("ci", "route ls")).toMatch(/shop\.example\.com +shop_web +8000 +3\/3/);
    const curl = () => pebble.curl(lab.hosts.engine(databaseHost).address, `https://${host}/`);
    await lab.hosts.until("the route", curl, /"release": "1"/);
  });

  test("inspects its services, tasks, logs and images", async () => {
    expect(await must("ci", "stack services shop")).toMatch(/shop_web .* 3\/3/);
    expect(await must("ci", "stack ps shop")).toMatch(/shop_db\.1 .*RUNNING.* host-2/);
    expect(await must("ci", "service logs shop_db")).toContain("ready to accept connections");
    expect(await must("ci", "image ls")).toMatch(/shop-web:latest .* shop_web\n/);
    await must("ci", "stack diff --resolve-image never -f compose.yaml -f https.yaml shop");
  });

  test("runs the cron job", async () => {
    await must("ci", "job run shop_dump");
    expect(await must("ci", "job ls")).toMatch(/shop_dump +30 2 \* \* \* .* succeeded/);
    expect(await must("ci", "job logs shop_dump")).toContain("/dumps/shop-");
  });

  test("ships a second version", async () => {
    setRelease("2");
    expect(await must("ci", deploy)).toMatch(/sent 1 of \d layers/);
    await untilRelease("2");
  });

  test("keeps that version when the next one's hook fails", async () => {
    setRelease("3");
    const restore = edit("migrate.py", (text) => `raise SystemExit("no such column")\n${text}`);
    const { status, stderr } = await ctl("ci", deploy);
    restore();
    expect([status, stderr]).toEqual([
      7,
      expect.stringMatching(/no such column.*pre-deploy hook failed/s),
    ]);
    await untilRelease("2");
  });

  test("rolls back to the first version, and finds itself in the history", async () => {
    await must("ci", "stack rollback shop --to 1");
    await untilRelease("1");
    expect(await must("ci", "stack history shop --format json")).toContain('"ci"');
    await must("ci", "service history shop_web");
  });
});

describe.runIf(isPossible)("a second deployer", () => {
  test("sees nothing of the shop", async () => {
    const nouns = ["stack", "service", "task", "job", "secret", "network", "route", "image"];
    const lists = [...nouns.map((noun) => `${noun} ls`), "events --since 1h --until 0s"];
    for (const line of lists) expect(await must("blogger", line), line).not.toMatch(/shop[-_.\s]/);
  });

  test("cannot read, change or run anything of the shop", async () => {
    const image = await findImage("shop_web");
    const create =
      "service create --detach --no-resolve-image --name blog_copy --label com.docker.stack.namespace=blog";
    const lines = [
      ...["service logs shop_db", "job logs shop_web", "job run shop_dump", "service rm shop_web"],
      ...["stack history shop", "stack rollback shop", "stack rm shop"],
      ...[
        "image rm shop-web",
        "image rm --stack shop shop-web",
        "image push --stack shop shop-web",
      ],
      ...[image, "swarm.localhost/shop-web:latest"].map((name) => `${create} ${name}`),
    ];
    const stderr = expect.stringMatching(
      /not found|no earlier|only of blog|denied|not been pushed/,
    );
    for (const line of lines) {
      const result = await ctl("blogger", line);
      expect([result.status === 0, result.stderr], line).toEqual([false, stderr]);
    }
    expect(await asRoot("service ls")).not.toContain("blog_copy");
    await untilRelease("1");
  });

  test("has an image of the same name, which changes nothing for the shop", async () => {
    const latest = await pushRelease("ci", "4");
    await pushRelease("blogger", "5");
    await asRoot("service update shop_web --image shop-web --detach");
    expect(await findImage("shop_web")).toBe(latest);
    await untilRelease("4");
    await must("blogger", "image prune --yes");
    expect(await must("blogger", "image ls")).not.toContain("shop-web");
  });
});

describe.runIf(isPossible)("an administrator and a deployer", () => {
  test("each get the latest push, also through the Docker CLI", async () => {
    setRelease("6");
    await lab.runStep(`SHOP_HOST=${host} swarmctl stack deploy -f compose.yaml -f https.yaml shop`);
    const built = await findImage("shop_web");
    await must("ci", "service update shop_web --image shop-web --force --detach");
    expect(await findImage("shop_web")).toBe(built);
    await untilRelease("6");
    const latest = await pushRelease("ci", "7");
    const socket = join(lab.hosts.engine("host-1").path, "run", "swarm.sock");
    await lab.runStep(
      `docker --host unix://${socket} service update --detach --image swarm.localhost/shop-web shop_web`,
    );
    expect(await findImage("shop_web")).toContain(latest.slice(-64));
    await untilRelease("7");
  });

  test("leave nothing running after the deployer's stack rm and image prune", async () => {
    await must("ci", "stack rm shop");
    expect((await lab.listContainers()).filter((name) => name.startsWith("shop_"))).toEqual([]);
    await must("ci", "image prune --yes");
    expect(await must("ci", "image ls")).not.toContain("shop-web:latest");
  });
});

function ctl(user: User, line: string) {
  return lab.runAsUser(line.split(" "), { SWARM_CREDENTIAL: credentials[user], SHOP_HOST: host });
}

/** Returns both output streams. */
async function must(user: User, line: string): Promise<string> {
  const { status, stderr, stdout } = await ctl(user, line);
  expect(status, `${line}: ${stderr}`).toBe(0);
  expect.soft(stderr, line).not.toMatch(/^Warning|permission denied/im);
  return stdout + stderr;
}

function asRoot(line: string): Promise<string> {
  return lab.hosts.local.mustCtl(...line.split(" "));
}

async function findImage(service: string): Promise<string> {
  return (
    await asRoot(`service inspect ${service} --format {{.Spec.TaskTemplate.ContainerSpec.Image}}`)
  ).trim();
}

/** Returns a function that undoes the change. */
function edit(file: string, change: (text: string) => string): () => void {
  const path = join(lab.directory, "web", file);
  const text = readFileSync(path, "utf8");
  writeFileSync(path, change(text));
  return () => writeFileSync(path, text);
}

function setRelease(release: string): void {
  edit("app.py", (text) => text.replace(/^RELEASE = .*/m, `RELEASE = "${release}"`));
}

/** Returns the image's reference. */
async function pushRelease(user: User, release: string): Promise<string> {
  setRelease(release);
  await lab.runStep("docker build --quiet --tag shop-web web");
  return (await must(user, "image push --quiet shop-web")).trim();
}

async function untilRelease(release: string): Promise<void> {
  const listReleases = async (): Promise<string> => {
    const count = await lab.hosts.countContainers("shop_web");
    const answers = await Promise.all(lab.urlsOf(8000).map((url) => lab.request(url)));
    return [count, ...answers.map((answer) => JSON.parse(answer).release)].join();
  };
  await lab.hosts.until(
    `release ${release}`,
    listReleases,
    new RegExp(`^3(,${release}){3}$`),
    120_000,
  );
}
