// Releases stacks on three hosts. First, a deployer that has only a credential ships examples/shop, with a smaller web
// image, over TLS from a machine outside the swarm. Its commands must be free of warnings, which a missing right could
// cause. Then another stack gets a new image, network and port while clients call it. The tests run in order.
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { say } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { listTestImageFiles } from "../../scripts/lib/images/test-image.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { extendBaseImage, hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { ShopLab } from "../lib/apps/shop-lab.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";

const what = "the release of a stack";
const isPossible =
  hasGoEngine("stack-release.test.ts") && hasNetworkLabFor(what) && hasShopProgramsFor(what);

const host = "shop.example.com";
const files = "-f compose.yaml -f https.yaml -f small-web.yaml -f rare-checks.yaml";
// The lab has no registry.
const deploy = `stack deploy --resolve-image never ${files} shop`;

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
  const name = "swarmkit-test:latest";
  await lab.startWorkstation({ name, entries: await listTestImageFiles(name) });
  pebble = await lab.startPebble();
  const onManager = "--constraint node.role==manager";
  await lab.runStep(`swarmctl gateway enable --detach --email ops@example.com ${onManager}`);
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
    expect(await must("ci", "route ls")).toMatch(/shop\.example\.com +shop_web +8000 +1\/1/);
    const curl = () => pebble.curl(lab.hosts.engine("host-1").address, `https://${host}/`);
    await lab.hosts.until("the route", curl, /"release": "1"/);
  });

  test("inspects its services, tasks, logs and images", async () => {
    expect(await must("ci", "stack services shop")).toMatch(/shop_web .* 1\/1/);
    expect(await must("ci", "stack ps shop")).toMatch(/shop_db\.1 .*RUNNING.* host-2/);
    expect(await must("ci", "service logs shop_db")).toContain("ready to accept connections");
    expect(await must("ci", "image ls")).toMatch(/shop-web:latest .* shop_web\n/);
    await must("ci", `stack diff --resolve-image never ${files} shop`);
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
    const restore = edit("migrate.sh", () => "echo no such column; exit 1");
    const { status, stderr } = await ctl("ci", deploy);
    restore();
    expect([status, stderr]).toEqual([
      7,
      expect.stringMatching(/pre-deploy hook failed.*no such column/s),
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
    await lab.runStep(`SHOP_HOST=${host} swarmctl stack deploy ${files} shop`);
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

test.runIf(isPossible)(
  "a failed migration and a canary fail no request, and new code never sees the old schema",
  releaseUnderLoad,
);

async function releaseUnderLoad(): Promise<void> {
  const sources = { "/app/app.py": readFileSync("test/stacks/release/app.py", "utf8") };
  for (const version of [1, 2]) {
    const changes = [`ENV VERSION=${version}`, "WORKDIR /app"];
    const image = { name: `release:${version}`, files: sources, changes };
    await lab.importImage(await extendBaseImage(image));
  }
  const file = resolve("test/stacks/release/compose.yaml");
  const release = (variables) =>
    lab.runStep(`export ${variables}; swarmctl stack deploy -f ${file}`);
  const query = (sql) => lab.hosts.exec("release_db", "psql", "-U", "app", "-Atc", sql);
  const expectRuns = async (wanted) => {
    await asRoot("job run release_report");
    const list = "SELECT string_agg(DISTINCT role || code, ' ') FROM runs WHERE error = ''";
    await lab.hosts.until("the runs", () => query(list), wanted);
  };
  const askAll = async (port) =>
    new Set(
      await Promise.all(
        [1, 2, 3, 4].flatMap(() => lab.urlsOf(port).map((url) => lab.request(url))),
      ),
    );

  await release("VERSION=1");
  const launcher = await lab.hosts.launcherOutside();
  const caller = new SteadyCaller(launcher, lab.urlsOf(8000), { everyMs: 400 });
  onTestFinished(() => void caller.stop());

  await expect(release("VERSION=2 MIGRATION=fails")).rejects.toThrow(
    "swarmctl stack rollback release",
  );
  await expectRuns(/^cron1 web1 worker1\n$/);
  expect(await askAll(8101)).toEqual(new Set(["1"]));
  await expect(askAll(8102)).rejects.toThrow("curl");

  await release("VERSION=2");
  await expectRuns(/^cron1 cron2 web1 web2 worker1 worker2\n$/);
  expect([await askAll(8101), await askAll(8102)]).toEqual([new Set(["1"]), new Set(["2"])]);

  await lab.runStep("swarmctl stack promote release");
  expect(await askAll(8000)).toEqual(new Set(["2"]));
  const { done, failures } = await caller.stop();
  const inner = await query("SELECT count(*) FROM runs WHERE role = 'worker'");
  say(`${done} requests from outside, ${inner.trim()} from the worker`);
  expect(failures).toEqual([]);
  expect(await query("SELECT * FROM runs WHERE error <> '' OR code > schema")).toBe("");
}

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
  const path = join(lab.directory, "small-web", file);
  const text = readFileSync(path, "utf8");
  writeFileSync(path, change(text));
  return () => writeFileSync(path, text);
}

function setRelease(release: string): void {
  edit("index.html", (text) => text.replace(/\d+/, release));
}

/** Returns the image's reference. */
async function pushRelease(user: User, release: string): Promise<string> {
  setRelease(release);
  await lab.runStep("docker build --quiet --tag shop-web small-web");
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
    new RegExp(`^1(,${release}){3}$`),
    120_000,
  );
}
