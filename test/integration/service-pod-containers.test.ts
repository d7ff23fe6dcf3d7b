// Tests that logs, exec, usage and inspection reach each container of a pod, with a real engine. The tests run in order.
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { DockerExecutor } from "../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import { wholeLog } from "../../packages/swarmd/src/shell/worker/executor/port.ts";
import { run } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { toNodeCommand, toSwarmctlCommand } from "../../scripts/lib/swarm/local-swarm.ts";

const title = "the containers of a pod";
const isPossible = hasGoEngine(title) && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const stay = "trap 'exit 0' TERM; sleep 100000 & wait";
const says = (word: string, then = stay) => ({
  image,
  environment: { WHO: word },
  command: ["sh", "-c", `echo ${word} > /who; echo I am ${word}; ${then}`],
});
const all = ["app.pre_start.2 I am init", "app I am main", "side I am side"];

let hosts: ContainerHosts;

const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
const tryCtl = (line: string) => hosts.local.ctl(...line.split(" "));
const toLines = (text: string) =>
  [...text.matchAll(/@one\/(\S+) +\| (.*)/g)].map(([, name, line]) => `${name} ${line}`);
const logs = async (line: string) => toLines(await ctl(line));

function deploy(stack: string, pre_start: readonly object[], flag: string) {
  const path = join(hosts.local.directory, `${stack}.json`);
  const app = { ...says("main"), pre_start, deploy: { restart_policy: { condition: "none" } } };
  const side = { ...says("side"), network_mode: "service:app", volumes: ["/cache"] };
  writeFileSync(path, JSON.stringify({ services: { app, side } }));
  return tryCtl(`stack deploy ${stack} --no-resolve-image -c ${path} ${flag}`.trim());
}

async function addUser(name: string, flags: string) {
  const directory = join(hosts.local.directory, name);
  const SWARM_CREDENTIAL = (await ctl(`user add ${name} ${flags}`)).trim();
  const environment = { ...process.env, XDG_CONFIG_HOME: directory, SWARM_CREDENTIAL };
  const [launcher = "", ...outside] = await hosts.launcherOutside();
  const start = (...words: string[]) => run(launcher, [...outside, ...words], { environment });
  const own = (line: string) =>
    start(process.execPath, ...toSwarmctlCommand(line.split(" ")).words);
  const host = `tcp://${hosts.engine("one").address}:4243`;
  const docker = `env DOCKER_CERT_PATH=${directory}/keys docker --tlsverify --host ${host}`;
  writeFileSync(`${directory}.credential`, SWARM_CREDENTIAL);
  await own(`context create test --credential-file ${directory}.credential`);
  expect(await own(`context export test --docker ${directory}/keys`)).toMatchObject({ status: 0 });
  return { ctl: own, docker: (line: string) => start(...`${docker} ${line}`.split(" ")) };
}

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("pc", ["one"], { flags: ["--listen-users", "0.0.0.0:4243"] });
});
afterAll(() => hosts?.destroy());

describe.runIf(isPossible)(title, () => {
  test("can be read, followed and entered while the task starts", async () => {
    const init = { ...says("init", "until [ -e /go ]; do sleep 0.1; done"), per_replica: true };
    await deploy("shop", [says("once", "true"), init], "--detach");
    await hosts.until("the init container", () => ctl("service logs shop_app"), /I am init/);
    const command = toNodeCommand(hosts.local.manager, ["service", "logs", "-f", "shop_app"]);
    const follower = spawn(process.execPath, command.words);
    onTestFinished(() => void follower.kill());
    const chunks: Buffer[] = [];
    follower.stdout.on("data", (chunk) => chunks.push(chunk));
    const followed = async () => toLines(chunks.join("")).sort().join();
    await hosts.until("the first line", followed, /init/);
    await ctl("task exec -d --container app.pre_start.2 shop_app.1 touch /go");
    await hosts.until("all lines", followed, new RegExp(`^${all.toSorted().join()}$`));
    await hosts.until("the task", () => ctl("service ls"), /shop_app .*1\/1/);
    expect(await logs("job logs shop_app")).toEqual(["app.pre_start.1 I am once"]);
  });

  test.each(["--tail 1", "--since 1h", "--grep am"])("are in the logs with %s", async (flag) => {
    const line = `task logs shop_app.1 ${flag}`;
    expect(await logs(line)).toEqual(all);
    expect(await logs(`${line} --container side`)).toEqual(["side I am side"]);
    const stderr = expect.stringContaining("app.pre_start.2, app, side");
    expect(await tryCtl(`${line} --container typo`)).toMatchObject({ status: 3, stderr });
  });

  test.each([
    ["shop_app", "main\n"],
    ["--container side shop_app", "side\n"],
  ])("are reached as %s", async (target, word) => {
    expect(await ctl(`task exec ${target} cat /who`)).toBe(word);
    expect(await ctl(`task cp ${target}:/who -`)).toContain(word);
    const debug = `task debug --no-resolve-image --image ${image}`;
    expect(await ctl(`${debug} ${target} cat /proc/1/root/who`)).toBe(word);
  });

  test("are described and measured", async () => {
    for (const line of ["service inspect shop_app", "task inspect shop_app.1"]) {
      const text = await ctl(line);
      expect(text).toMatch(/WHO=main\].*Sidecar +: side\n.*\[WHO=side\]/s);
      expect(text).not.toMatch(/@side:|swarmkit\.ts\.pod +: (?!true)/);
    }
    expect((await tryCtl("service logs shop_side")).stderr).toContain("--container side shop_app");
    expect(await ctl("task stats --no-stream shop_app")).toMatch(/app\.1 .*app\.1\/side /s);
    const usage = () => ctl("service ps shop_app --usage --format json");
    await hosts.until("the usage", usage, /"name": ?"side",\s*"latest"/);
  });
});

describe.runIf(isPossible)("a sidecar", () => {
  test("is within the rights to its stack", async () => {
    const owner = await addUser("owner", "--role deployer --stack shop --exec");
    const other = await addUser("other", "--role deployer --stack blog --exec");
    const viewer = await addUser("viewer", "--role viewer");
    const exec = "task exec --container side shop_app cat /who";
    expect(await owner.ctl(exec)).toMatchObject({ stderr: "", stdout: "side\n" });
    expect((await viewer.ctl(exec)).stderr).toContain("permission denied");
    expect(toLines((await viewer.ctl("service logs shop_app")).stdout)).toEqual(all);
    const [name] = /shop_app\S+\.side/.exec((await owner.docker("ps")).stdout) ?? [];
    expect(await owner.docker(`exec ${name} cat /who`)).toMatchObject({ stdout: "side\n" });
    expect(await owner.docker(`logs ${name}`)).toMatchObject({ stdout: "I am side\n" });
    expect((await other.docker(`logs ${name}`)).stderr).toContain("No such container");
    const { stdout } = await owner.docker("service logs --details shop_app");
    expect(stdout).toMatch(/I am init.*member=side I am side/s);
  });

  test("that never starts does not hide the failed step's log", async () => {
    await deploy("bad", [{ ...says("broken", "exit 3"), per_replica: true }], "--detach");
    await hosts.until("the failure", () => ctl("service ps bad_app"), /FAILED/);
    for (const line of ["stack logs bad", "stack logs bad --grep am"])
      expect(await logs(line)).toEqual(["app.pre_start.1 I am broken"]);
    const { stderr } = await deploy("hook", [says("fine", "true"), says("broken", "exit 3")], "");
    expect(stderr).toMatch(/Last log lines of \S+\/app\.pre_start\.2 .*\n {4}I am \*{3}\n/);
  });

  test("that never starts is followed only until its task terminates", async () => {
    const { tasks } = await hosts.local.api.use((client) => client.call("ListTasks", {}));
    const task = tasks.find(({ serviceAnnotations }) => serviceAnnotations.name === "bad_app");
    const { socketPath } = hosts.engine("one");
    const executor = new DockerExecutor({ socketPath, clock: systemClock, log: silentLogger });
    onTestFinished(() => executor.close());
    const end = new AbortController();
    const wanted = { ...wholeLog, isFollowed: true, container: "side", terminated: end.signal };
    const lines =
      task && Array.fromAsync(executor.logs(task, wanted, new AbortController().signal));
    end.abort();
    expect(await lines).toEqual([]);
  });

  test("is archived with the other containers", async () => {
    await ctl("stack rm shop");
    const list = () => hosts.engine("one").docker("ps", "-aqf", "name=^shop_");
    await hosts.until("no container", list, /^$/);
    const expected = ["app.pre_start.1 I am once", ...all];
    expect((await logs("service logs shop_app --grep am")).sort()).toEqual(expected.sort());
  });
});
