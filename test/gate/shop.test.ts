// Every capability once, on one swarm of three hosts that starts on the previous release. The steps run in order. The
// first part follows docs/tutorial.md with examples/shop; the second uses small services. Results are checked without
// background load: test/integration/shop.test.ts checks that no request fails meanwhile.
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, external, ShopLab } from "../lib/apps/shop-lab.ts";
import { readTutorialStep } from "../lib/apps/shop-tutorial.ts";

const what = "the reference application";
const isPossible =
  hasGoEngine("gate/shop.test.ts") && hasNetworkLabFor(what) && hasShopProgramsFor(what);
const canUpgrade = isPossible && (await hasReleaseFor(`the upgrade of ${what}`));
const canBackUp = isPossible && hasProgramsFor("the backup of a volume", ["restic"]);

const [image, newImage] = ["swarmkit-test:latest", "swarmkit-test:2"];
const value = randomUUID();
const onManager = "--constraint node.role==manager";
const flags = [
  ...["--listen-docker-api", "unix:///run/docker/swarm.sock"],
  ...["--listen-metrics", "127.0.0.1:9323"],
  ...["--allow", "all"],
];

let lab: ShopLab;

beforeAll(async () => {
  if (!isPossible) return;
  const swarmd = canUpgrade ? (await buildRelease()).swarmd : undefined;
  lab = await ShopLab.start({ swarmd, flags });
  await lab.startWorkstation();
});

afterAll(() => lab?.destroy());

describe.runIf(isPossible)(what, () => {
  test("is built, pushed and deployed, and answers on every node", async () => {
    await lab.deploy([]);
    expect(await ctl("image ls")).toMatch(/shop-web:latest .* shop_web\n/);
    await lab.untilServing();
    expect(await lab.runStep(readTutorialStep("Send requests"))).toMatch(
      /^\{"order": 1\}\n\{"release": "1", "replica": "\w+", "orders": 1, "visits": \d+\}\n$/,
    );
  });

  test.runIf(canUpgrade)(
    "keeps its containers in an upgrade from the previous release",
    async () => {
      const containers = await lab.listContainers();
      await lab.restartEachNode((node) => node.upgrade());
      await ctl("cluster update --defaults safe");
      expect(await ctl("volume ls --local")).toMatch(/shop_db-data +host-2 .* current .*shop_db.1/);
      expect(await lab.listContainers()).toEqual(containers);
    },
  );

  test("resolves services, tasks and external names", expectNames);

  test("shows its services, tasks, logs and data", async () => {
    const output = await lab.runStep(readTutorialStep("Inspect the application"));
    expect(output).toMatch(/shop_web .* 3\/3/);
    expect(output).toMatch(/shop_db\.1 .*RUNNING.* host-2/);
    expect(output).toContain("the schema is up to date");
    expect(output).toMatch(/count *\n-+\n +1\n/);
  });

  test("has a cron job whose dump can be restored", async () => {
    const output = await lab.runStep(readTutorialStep("Dump the database"));
    expect(output).toMatch(/shop_dump +30 2 \* \* \* .* succeeded +in \d+ /);
    const [, path = ""] = /-> '(.+)'/.exec(await ctl("job logs shop_dump")) ?? [];
    const run =
      "run --rm --network none -v shop_db-dumps:/dumps --entrypoint pg_restore postgres:17";
    const script = await lab.hosts.engine(databaseHost).docker(...run.split(" "), "-f", "-", path);
    expect(script).toMatch(/COPY public\.orders .*\n1\t/);
  });
});

describe.runIf(isPossible)(`${what} in operation`, () => {
  test("scales", async () => {
    await lab.runStep(readTutorialStep("Scale the application"));
    expect(await lab.hosts.countContainers("shop_web")).toBe("4");
  });

  test("pushes one layer and runs its migration in a rolling update", async () => {
    const before = await listHookRuns();
    const output = await lab.runStep(`exec 2>&1\n${readTutorialStep("Perform a rolling update")}`);
    expect(output).toMatch(/sent 1 of \d layers/);
    await lab.expectRelease("2");
    expect((await listHookRuns()).filter((id) => !before.includes(id))).toHaveLength(1);
  });

  test("rolls back without running the migration", async () => {
    const before = await listHookRuns();
    expect(await lab.runStep(readTutorialStep("Roll back"))).toMatch(/Rolling back stack shop/);
    await lab.expectRelease("1");
    expect(await listHookRuns()).toEqual(before);
  });

  test("keeps its containers when swarmd is killed on every host", async () => {
    const containers = await lab.listContainers();
    const { nodes } = lab.hosts.local;
    await Promise.all(nodes.map((node) => node.stop("SIGKILL")));
    for (const node of nodes) node.start();
    for (const node of nodes) await node.waitUntilReady();
    await lab.untilServing();
    expect(await lab.listContainers()).toEqual(containers);
  });

  test("recovers with its data when tasks crash", async () => {
    const crashed = "^shop_(db|redis|web\\.1)\\.";
    const { length } = await lab.listContainers();
    for (const engine of lab.hosts.engines.values()) {
      const ids = await engine.findContainers(crashed);
      if (ids.length > 0) await engine.docker("kill", ...ids);
    }
    await lab.untilHealthy(length);
    for (const status of await lab.untilServing()) expect(status.orders).toBe(1);
    await expectNames();
  });
});

describe.runIf(isPossible)(`${what} behind the gateway`, () => {
  beforeAll(async () => {
    // The autoscaler needs a minute of samples, which it collects during the next steps.
    const limits = "--reserve-cpu 0.01 --limit-cpu 0.03 --autoscale min=1,max=2,cpu=50";
    await create(`busy --detach --init ${limits} ${onManager} ${image} md5sum /dev/zero`);
    // The next deployment then only adds the route, and replaces no task.
    await lab.runStep(`sed -i 's/^RELEASE = "2"/RELEASE = "1"/' web/app.py`);
  });

  test("answers over HTTPS on every node, with one certificate from one order", async () => {
    const pebble = await lab.startPebble();
    const routes = await lab.runStep(readTutorialStep("Serve the shop over HTTPS"));
    expect(routes).toMatch(/shop\.example\.com +shop_web +8000 +3\/3/);
    const certificates = new Set<string>();
    for (const { address } of lab.hosts.engines.values()) {
      const read = () => pebble.readCertificate(address, "shop.example.com");
      certificates.add(await lab.hosts.until(`the certificate on ${address}`, read, /END CERT/));
      expect(await pebble.curl(address, "https://shop.example.com/")).toMatch(/"orders": 1/);
    }
    expect([certificates.size, pebble.orderCount]).toEqual([1, 1]);
    expect(await lab.runStep(readTutorialStep("Send a request over HTTPS"))).toMatch(/"release"/);
  });

  test("is removed with its containers and its volumes", async () => {
    await lab.runStep(readTutorialStep("Remove the application"));
    expect((await lab.listContainers()).filter((name) => name.startsWith("shop_"))).toEqual([]);
    const list = () => lab.hosts.engine(databaseHost).docker("ps", "-aqf", "name=^shop_d");
    await lab.hosts.until("the database's containers to be removed", list, /^$/);
    expect(await lab.runStep(readTutorialStep("Delete the volumes"))).toBe(
      "shop_db-data\nshop_db-dumps\n",
    );
  });
});

describe.runIf(isPossible)("the same swarm, with small services,", () => {
  beforeAll(async () => {
    for (const { socketPath } of lab.hosts.engines.values()) {
      await ensureTestImage(socketPath, newImage);
    }
    await ctl("network create --opt encrypted --attachable sealed");
    await create(`app --replicas 2 --network sealed --constraint node.hostname==host-2 ${image}`);
  });

  test("keeps the old version when a hook fails", async () => {
    const containers = await lab.hosts.engine("host-2").findContainers("^app\\.\\d");
    await expect(ctl(`service update app --image ${newImage} --pre-deploy false`)).rejects.toThrow(
      /pre-deploy/,
    );
    expect(await lab.hosts.engine("host-2").findContainers("^app\\.\\d")).toEqual(containers);
    await ctl("service rollback app");
  });

  test("holds a canary until it is promoted", async () => {
    await ctl(`service update app --image ${newImage} --update-canary 1 --update-monitor 1s`);
    expect(await listImages("host-2", "app")).toEqual([newImage, image]);
    await ctl("service promote app");
    expect(await listImages("host-2", "app")).toEqual([newImage, newImage]);
  });

  test("moves a volume with its task when a node is drained", async () => {
    const sticky = "--volume data:/data --sticky-volumes --constraint node.labels.store==true";
    await ctl("node update host-3 --label-add store=true");
    await create(`store ${sticky} --network sealed ${image}`);
    await lab.hosts.exec("store", "sh", "-c", `echo ${value} > /data/value`);
    await ctl("node update host-1 --label-add store=true");
    await ctl("node drain host-3 --move-volumes --wait");
    expect(await listImages("host-1", "store")).toEqual([image]);
    expect(await ctl("task exec store cat /data/value")).toBe(`${value}\n`);
    await ctl("node activate host-3");
  });

  test("places a task on the same node as another service, as its dry run predicts", async () => {
    // Without the rule, the scheduler would choose the node that was just drained.
    const service = `--affinity service==store --device /dev/zero:/dev/mine:r ${image}`;
    expect(await create(`cache --dry-run ${service}`)).toMatch(/start +cache\.1 +host-1/);
    expect(await ctl("service ls")).not.toContain("cache");
    await create(`cache ${service}`);
    expect(await listImages("host-1", "cache")).toEqual([image]);
  });

  test("gives a task a device of its host", async () => {
    expect(await ctl("task exec cache stat -c %F /dev/mine")).toBe("character special file\n");
  });

  test("sends the traffic of an encrypted network through WireGuard", async () => {
    await lab.hosts.runOn("host-1", "nft", counters);
    expect(await ctl("task exec store wget -qO- http://app/")).toBe(`${newImage}\n`);
    const counted = await lab.hosts.runOn("host-1", "nft", "list table inet observed");
    expect(counted).toMatch(/tunneled \{\s+packets [1-9]/);
    expect(counted).toMatch(/wireguard \{\s+packets [1-9]/);
    expect(counted).toMatch(/plain \{\s+packets 0/);
  });
});

describe.runIf(isPossible)("the manager of that swarm", () => {
  test("runs a container on another node for docker run", async () => {
    const socket = join(lab.hosts.engine("host-1").path, "run", "swarm.sock");
    const run = `run --rm --network sealed -e constraint:node==host-3 ${image} wget -qO- http://app/`;
    const { stdout } = await runOrThrow("docker", [
      "--host",
      `unix://${socket}`,
      ...run.split(" "),
    ]);
    expect(stdout).toBe(`${newImage}\n`);
  });

  test("runs a pod, unroutes it while its sidecar is unhealthy, and searches its logs", async () => {
    await lab.runStep(`swarmctl stack deploy pod --no-resolve-image -c - <<'EOF'\n${pod}\nEOF`);
    expect(await ctl("task exec --container side pod_app wget -qO- localhost")).toBe(`${image}\n`);
    expect(await ctl("stack logs pod --grep prepared")).toMatch(/app\.pre_start\.1.*prepared/);
    const containers = await lab.listContainers();
    await ctl("task exec pod_app rm /shared/ready");
    await lab.hosts.local.untilOutput(["stack", "services", "pod"], / 0\/1/);
    await ctl("task exec pod_app touch /shared/ready");
    await lab.hosts.local.untilOutput(["stack", "services", "pod"], / 1\/1/);
    expect(await lab.listContainers()).toEqual(expect.arrayContaining(containers));
  });

  test("explains why a task cannot start", async () => {
    await create(`big --detach --reserve-memory 512t ${image}`);
    await lab.hosts.local.untilOutput(["task", "why", "big"], /insufficient resources on 3 nodes/);
  });

  test("adds a replica to a busy service", async () => {
    await lab.hosts.local.api.until("two busy tasks", ({ tasks }) => {
      const busy = tasks.filter(({ serviceAnnotations }) => serviceAnnotations.name === "busy");
      return busy.filter(({ status }) => status.state === "RUNNING").length === 2 || undefined;
    });
  });

  test.runIf(canBackUp)("backs up a volume and restores it", async () => {
    const { path } = lab.hosts.engine("host-1");
    await ctl(`backup enable ${join(path, "repository")} --output ${join(path, "kit.txt")}`);
    await ctl("service update store --backup-method pause --detach");
    await ctl("backup run store");
    await ctl("task exec store rm /data/value");
    await ctl("backup restore store");
    expect(await ctl("task exec store cat /data/value")).toBe(`${value}\n`);
  });

  test("exports metrics", async () => {
    const metrics = await lab.hosts.runOn(
      "host-1",
      "curl",
      "-fsS",
      "http://127.0.0.1:9323/metrics",
    );
    expect(metrics).toMatch(/^swarm_service_running_tasks\{service="app"\} 2$/m);
  });

  test("has a history of events from before and after the upgrade", async () => {
    const events = await ctl("events --since 1h --until 0s");
    expect(events).toMatch(/service +create +shop_db .*node +update +host-3 .*DRAIN/s);
  });
});

const pod = `services:
  app:
    image: ${image}
    volumes: [/shared]
    pre_start: [{command: "sh -c 'touch /shared/ready; echo prepared'"}]
    deploy: {labels: {swarmkit.ts.health-action: unroute}, update_config: {monitor: 1ms}}
  side:
    image: ${image}
    command: sleep 9999
    network_mode: service:app
    volumes_from: [app]
    healthcheck: {test: ls /shared/ready, interval: 1s, retries: 1}`;

// Encrypted networks use port 789. Port 4789 is not counted: the unencrypted networks probe their paths periodically.
const counters = `table inet observed {
  counter tunneled {}
  counter wireguard {}
  counter plain {}
  chain sent {
    type filter hook postrouting priority 300
    oifname eth0 udp dport 51821 counter name wireguard
    oifname "sk-wg" udp dport 789 counter name tunneled
    oifname eth0 udp dport 789 counter name plain
  }
}`;

function ctl(line: string): Promise<string> {
  return lab.hosts.local.mustCtl(...line.split(" "));
}

function create(line: string): Promise<string> {
  return ctl(`service create --no-resolve-image --name ${line}`);
}

async function listHookRuns(): Promise<readonly string[]> {
  return (await ctl("job ls shop_web --quiet")).match(/.+/g) ?? [];
}

/** The sorted images of a service's running containers on one host. */
async function listImages(host: string, service: string): Promise<readonly string[]> {
  const words = ["ps", "--filter", `name=^${service}\\.`, "--format", "{{.Image}}"];
  return ((await lab.hosts.engine(host).docker(...words)).match(/.+/g) ?? []).sort();
}

/** The web tasks are on an internal network and on an ordinary one. */
async function expectNames(): Promise<void> {
  const names = ["db", "shop_redis", "tasks.web", external.name];
  const script = `import socket, sys
for name in sys.argv[1:]: print(*sorted(socket.gethostbyname_ex(name)[2]))`;
  const output = await lab.hosts.exec("shop_web.1", "python3", "-c", script, ...names);
  const [db, redis, tasks = "", outside] = output.trim().split("\n");
  expect([db, redis]).toEqual([expect.stringMatching(/^10\./), expect.stringMatching(/^10\./)]);
  expect(db).not.toBe(redis);
  expect(tasks.split(" ")).toHaveLength(3);
  expect(outside).toBe(external.address);
}
