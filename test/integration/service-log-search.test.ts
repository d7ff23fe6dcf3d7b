// Tests log rotation, the archive and the search with real engines. The engine of `two` has its own log options.
import { spawn } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const title = "log search";
const isPossible = hasGoEngine(title) && hasNetworkLabFor(title);
const stay = "trap 'exit 0' TERM; sleep 100000 & wait";
const swarmctl = "packages/swarmctl/dist/swarmctl.cjs";
const shop = "com.docker.stack.namespace=shop";

let hosts: ContainerHosts;

const ctl = (line, ...more) => hosts.local.mustCtl(...line.split(" "), ...more);
const tryCtl = (line) => hosts.local.ctl(...line.split(" "));
const create = (flags, script) =>
  ctl(`service create --update-monitor 1ms --name ${flags} swarmkit-test:latest sh -c`, script);
const on = (host) => `--constraint node.hostname==${host}`;
const sorted = (text) => text.split("\n").sort();

async function inspect(host, service) {
  const engine = hosts.engine(host);
  return JSON.parse(
    await engine.docker("inspect", ...(await engine.findContainers(`^${service}\\.`))),
  )[0];
}

async function remove(service) {
  await ctl(`service rm ${service}`);
  for (const engine of hosts.engines.values()) {
    await hosts.until(
      "the containers' removal",
      () => engine.docker("ps", "-aqf", `name=^${service}`),
      /^$/,
    );
  }
}

function sizeOf(directory) {
  const stats = readdirSync(directory).map((name) =>
    statSync(join(directory, name), { throwIfNoEntry: false }),
  );
  return stats.reduce((sum, stat) => sum + (stat?.size ?? 0), 0);
}

beforeAll(async () => {
  if (!isPossible) return;
  const files = { two: { "daemon.json": '{"log-opts":{"max-size":"7m"}}' } };
  const flags = ["--listen-users", "0.0.0.0:4243"];
  hosts = await ContainerHosts.start("ls", ["one", "two", "three"], {
    files,
    flags,
    managers: 2,
  });
});
afterAll(() => hosts?.destroy());

describe.runIf(isPossible)(title, () => {
  test("finds the numbered lines of four deployments as grep does, also after the service is removed", async () => {
    const script = `for n in $(seq 200); do echo "v$V slot $S line $n <a&b> \\"é\\""; done; printf '%16380s%s\\n' v$V straddles`;
    const flags = `--label ${shop} --replicas 2 --update-parallelism 2 -e S={{.Task.Slot}} -e V=1`;
    // The logs are then in running containers, in stopped ones, and in the archive.
    await ctl("cluster update --task-history-limit 2");
    await create(`shop_web ${flags}`, `${script}; ${stay}`);
    let middle = "";
    for (let version = 1; version <= 4; version++) {
      if (version === 3) middle = new Date().toISOString();
      if (version > 1) await ctl(`service update shop_web --env-add V=${version}`);
      await hosts.until(
        "the output",
        () => ctl(`service logs shop_web --raw --grep v${version}straddles`),
        /^(.+\n){2}$/,
      );
    }
    const print = async (versions) =>
      (
        await run("sh", [
          "-c",
          `for V in $(seq ${versions}); do for S in 1 2; do ${script}; done; done`,
        ])
      ).stdout;
    const input = await print("4");
    const expectAll = async () => {
      for (const words of [
        ["line 17"],
        ['9 <a&b> "é"'],
        ["straddles"],
        ["V3 SLOT", "-i"],
        ["stdout"],
      ]) {
        const { stdout } = await run("grep", ["-F", ...words], { input });
        expect(sorted(await ctl("service logs shop_web --raw --grep", ...words))).toEqual(
          sorted(stdout),
        );
      }
      const early = await ctl(`service logs shop_web --raw --since 3d --until ${middle}`);
      expect(sorted(early)).toEqual(sorted(await print("2")));
      const late = await ctl(`stack logs shop --raw --since ${middle}`);
      expect(sorted(late)).toEqual(sorted(await print("3 4")));
      expect(late.match(/v\d+/g)).toEqual((await print("3 4")).match(/v\d+/g));
    };
    await expectAll();
    await remove("shop_web");
    await expectAll();
  });

  test("includes cron runs, hooks and other log drivers", async () => {
    await create("nightly --cron @yearly --cron-history 1 --log-driver local", "echo run done");
    for (let number = 1; number <= 3; number++) await ctl("job run nightly");
    await create("api --pre-deploy uname", stay);
    for (const isRemoved of [false, true]) {
      if (isRemoved) await Promise.all(["nightly", "api"].map(remove));
      expect(await ctl("service logs nightly --raw --grep done")).toBe("run done\n".repeat(3));
      expect(await ctl("service logs api --since 1h")).toMatch(/^api-pre-deploy-\S+ \| Linux\n$/);
    }
  });

  test("shows a deployer only its own stacks", async () => {
    const as = async (name, grant) => {
      const credential = `SWARM_CREDENTIAL=${(await ctl(`user add ${name} --role ${grant}`)).trim()}`;
      const line = `--host tcp://${hosts.engine("two").address}:4243 service logs shop_web --grep v1straddles`;
      return await hosts.runOutside(
        "env",
        credential,
        process.execPath,
        swarmctl,
        ...line.split(" "),
      );
    };
    expect(await as("watcher", "viewer")).toContain("v1straddles");
    expect(await as("ci", "deployer --stack shop")).toContain("v1straddles");
    await expect(as("rival", "deployer --stack bank")).rejects.toThrow("not found");
  });
});

describe.runIf(isPossible)(`${title} with rotation`, () => {
  test("rotates by the swarm's setting, unless the service or the engine has its own", async () => {
    await ctl("cluster update --log-max-size 5m --log-archive-size 2m");
    await create("plain --mode global", stay);
    await create(`own ${on("one")} --log-driver json-file --log-opt max-size=3m`, stay);
    const optionsOf = async (...where) => (await inspect(...where)).HostConfig.LogConfig.Config;
    expect(await optionsOf("three", "plain")).toEqual({ "max-file": "5", "max-size": "1048576" });
    expect(await optionsOf("two", "plain")).toEqual({ "max-size": "7m" });
    expect(await optionsOf("one", "own")).toEqual({ "max-size": "3m" });
    expect(await hosts.engine("one").docker("ps", "-a")).not.toContain("probe");
  });

  test("--follow repeats no line across rotations, and a log that is turned off is an error", async () => {
    const bursts =
      "until [ -e /go ]; do echo; sleep 0.1; done; for n in $(seq 0 49); do seq $((n*1000+1)) $((n*1000+1000)); sleep 0.2; done";
    await create(`bursts ${on("one")}`, `${bursts}; ${stay}`);
    const words = [
      "--socket",
      hosts.local.nodes[0].controlSocket,
      "service",
      "logs",
      "--raw",
      "-f",
      "bursts",
    ];
    const child = spawn(process.execPath, [swarmctl, ...words]);
    onTestFinished(() => void child.kill());
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    await lines.next();
    await hosts.exec("bursts", "touch", "/go");
    let count = 0;
    for await (const line of lines)
      if (line !== "" && (Number(line) !== ++count || count === 50_000)) break;
    expect(count).toBe(50_000);
    await create("silent --log-driver none", stay);
    expect(await tryCtl("service logs silent --since 1h")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("does not support reading"),
    });
  });
});

describe.runIf(isPossible)(`${title} with faults`, () => {
  test("a task that logs without pause stays within both limits, and is searched without gaps", async () => {
    const before = await ctl("service logs shop_web --grep line");
    await create(
      `flood --init ${on("one")}`,
      "base64 /dev/urandom | paste - - - - - | awk '{ print NR, $0 }'",
    );
    const directory = dirname((await inspect("one", "flood")).LogPath);
    // These lines are eight times the limit, and what rotation keeps of them exceeds the archive.
    for (let newest = 0; newest < 100_000;) {
      const output = await ctl("service logs flood --raw --grep", "000 ");
      const numbers = (output.match(/^\d+/gm) ?? []).map(Number);
      expect(numbers).toEqual(numbers.map((_, index) => numbers[0] + index * 1000));
      expect(sizeOf(directory)).toBeLessThan(5.1 * 2 ** 20);
      newest = numbers.at(-1) ?? 0;
    }
    await remove("flood");
    expect(sizeOf(join(hosts.local.nodes[0].stateDirectory, "worker/logs"))).toBeLessThan(
      2 * 2 ** 20,
    );
    expect((await tryCtl("service logs flood --grep 000")).stderr).toMatch(
      /^Note: node one has not kept some logs of flood/,
    );
    expect(await ctl("service logs shop_web --grep line")).toBe(before);
  });

  test("filters a Docker node's logs on the leader, and names the node that does not answer", async () => {
    await hosts.addDocker("four");
    await hosts.local.untilOutput(["node", "ls"], /four .*READY/i);
    await create("everywhere --mode global", `echo hay; echo needle; ${stay}`);
    const line = "service logs everywhere --raw --grep needle";
    await hosts.until("all lines", () => ctl(line), /^(needle\n){4}$/);
    await hosts.lose("three");
    const { status, stderr, stdout } = await tryCtl(line);
    expect([status, stdout]).toEqual([1, expect.stringMatching(/^(needle\n)+$/)]);
    expect(stderr).toContain("Note: node four keeps no logs of removed tasks");
    expect(stderr).toMatch(
      /the logs of everywhere are incomplete: .*node three (did not answer|is down)/,
    );
  });
});
