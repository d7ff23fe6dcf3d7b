// Tests what a node's owner allows, on real engines: one node allows everything, and the other nothing.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ExecutorAgent } from "../lib/swarm/executor-agent.ts";

const what = "host access";
const isPossible = hasGoEngine("host-access.test.ts") && hasNetworkLabFor(what);
const image = "swarmkit-test:latest";
const engineVersion = isPossible ? (await run("dockerd", ["--version"])).stdout : "";
const hasCdi =
  Number(/version (\d+)/.exec(engineVersion)?.[1]) >= 25 ||
  skip("CDI devices", "Docker Engine is older than 25");

let hosts: ContainerHosts;
const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
const untilOutput = (line: string, wanted: RegExp) =>
  hosts.local.untilOutput(line.split(" "), wanted);
const create = (flags: string) =>
  ctl(`service create --no-resolve-image --name app --stop-grace-period 0.1s ${flags} ${image}`);
const inspect = async (template: string) => {
  const id = await hosts.engine("open").docker("ps", "--quiet", "--latest");
  return (await hosts.engine("open").docker("inspect", "--format", template, id.trim())).trim();
};

beforeAll(async () => {
  if (!isPossible) return;
  const specs = mkdtempSync(join(tmpdir(), "swarmkit-cdi-"));
  const devices = ["0", "1"].map((name) => ({
    name,
    containerEdits: { deviceNodes: [{ path: `/dev/fake${name}`, hostPath: "/dev/zero" }] },
  }));
  writeFileSync(
    join(specs, "fake.json"),
    JSON.stringify({ cdiVersion: "0.6.0", kind: "example.test/gpu", devices }),
  );
  const settings = hasCdi ? { features: { cdi: true }, "cdi-spec-dirs": [specs] } : {};
  hosts = await ContainerHosts.start("ha", ["closed", "open"], {
    files: { open: { "daemon.json": JSON.stringify(settings) } },
  });
  const [, open] = hosts.local.nodes;
  await open?.stop();
  open?.start(["--allow", "all"]);
  await untilOutput("node inspect open --format json", /feature\.privileged/);
  return async () => {
    await hosts.destroy();
    rmSync(specs, { recursive: true });
  };
});

afterEach(async () => {
  await hosts.local.ctl("service", "rm", "app");
  await hosts.until("its containers to be removed", () => hosts.countContainers("app"), /^0$/);
});

describe.runIf(isPossible)(what, () => {
  test("is granted on the node that allows it, and can be changed by an update", async () => {
    await create("--pid host --ipc host --uts host --cgroupns host --device /dev/zero:/dev/mine:r");
    const modes =
      "{{with .HostConfig}}{{.PidMode}} {{.IpcMode}} {{.UTSMode}} {{.CgroupnsMode}}{{end}}";
    expect(await inspect(modes)).toBe("host host host host");
    expect(await hosts.exec("app", "sh", "-c", "head -c 3 /dev/mine | wc -c")).toBe("3\n");
    // Old engines cannot start a privileged container if this machine itself lacks a capability.
    await ctl("service update --detach app --privileged --pid default");
    const newest = () => inspect("{{.HostConfig.Privileged}}/{{.HostConfig.PidMode}}");
    await hosts.until("a privileged container", newest, /^true\/$/);
  });

  test("can be requested with a label, and 'task why' names the missing flag", async () => {
    await create("--detach --label swarmkit.ts.privileged=true --constraint node.hostname==closed");
    await untilOutput("task why app", /--allow privileged.*\(closed\)/s);
  });

  test("is rejected by a node that does not allow it, even if the manager assigns the task", async () => {
    const agent = await ExecutorAgent.onEngine(hosts.engine("closed").socketPath);
    agent.assign("forced", { container: { image, labels: { "swarmkit.ts.privileged": "true" } } });
    const status = await agent.dispatcher.reported("forced", "RUNNING");
    await agent.leave();
    expect(status).toMatchObject({
      state: "REJECTED",
      err: expect.stringContaining("--allow privileged"),
    });
  });

  test("to a missing device is rejected with advice", async () => {
    await create("--detach --device /dev/no-such-device");
    await untilOutput("service ps app --no-trunc", /selects the nodes with this device/);
  });

  test.runIf(hasCdi)("gives each CDI device to one task at a time", async () => {
    await create("--detach --replicas 3 --gpus 1");
    await untilOutput("task why app", /insufficient resources/);
    await hosts.until("two tasks", () => hosts.countContainers("app"), /^2$/);
    const engine = hosts.engine("open");
    const ids = (await engine.docker("ps", "--quiet", "--filter", "name=^app")).trim().split("\n");
    const seen = await Promise.all(
      ids.map((id) => engine.docker("exec", id, "sh", "-c", "ls /dev/fake*")),
    );
    expect(seen.sort()).toEqual(["/dev/fake0\n", "/dev/fake1\n"]);
  });
});

describe.runIf(isPossible)("a service", () => {
  test("publishes a port only on the loopback of the task's node", async () => {
    await ctl("network create back");
    await create("--network back --publish 127.0.0.1:8080:80 --constraint node.hostname==closed");
    const connect = (host: string, address: string) =>
      hosts.runOn(host, "busybox", "nc", "-w", "2", address, "8080", "-e", "/bin/true").then(
        () => true,
        () => false,
      );
    const { address } = hosts.engine("closed");
    expect(
      await hosts.runOn("closed", "busybox", "wget", "-qO-", "http://127.0.0.1:8080/"),
    ).not.toBe("");
    expect([
      await connect("closed", address),
      await connect("open", address),
      await connect("open", "127.0.0.1"),
    ]).toEqual([false, false, false]);
  });

  test("has only a loopback interface with the network mode none", async () => {
    await create("--network-mode none");
    expect(await hosts.exec("app", "ip", "route")).toBe("");
    await expect(ctl("service update app --publish-add 80:80")).rejects.toThrow(
      "cannot have networks",
    );
  });

  test("does not pull its image with --pull never", async () => {
    await ctl("service create --detach --no-resolve-image --name app --pull never absent:1");
    await untilOutput("service ps app --no-trunc", /pull policy is never/);
  });
});
