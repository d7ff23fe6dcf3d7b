// Interrupts moves on three managers with real engines. The tests run in order.
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { toNodeCommand } from "../../scripts/lib/swarm/local-swarm.ts";

const what = "interrupted moves";
const isPossible =
  hasGoEngine("move-faults.test.ts") && hasNetworkLabFor(what) && hasProgramsFor(what, ["rsync"]);
const image = "swarmkit-test:latest";
const payload = randomBytes(40_000_000);

let hosts: ContainerHosts;
const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
const nodeOf = (name: string) => hosts.local.nodes.find((node) => node.name === name) as LocalNode;
const fileOn = (name: string) => join(hosts.engine(name).path, "data/volumes/data/_data/payload");
const listVolumes = () => ctl("volume ls --local --format {{.Node}}/{{.Name}}");
const findContainer = (name: string) => hosts.engine(name).docker("ps", "-q", "-f", "name=^db");
const limitSource = (line: string) => hosts.runOn("source", "tc", "qdisc", ...line.split(" "));
/** The burst lets the probe of a direct link pass. The copy then takes over a minute, so every fault happens during it. */
const throttle = (burst: string) =>
  limitSource(`replace dev eth0 root tbf rate 2mbit burst ${burst} limit 128kb`);
const countLogged = (text: string) =>
  hosts.local.nodes
    .map(({ logFile }) => readFileSync(logFile, "utf8"))
    .join()
    .split(text).length - 1;

describe.runIf(isPossible)("a move", () => {
  beforeAll(async () => {
    // When the target's link is down, only missed heartbeats tell it and the leader.
    const options = { managers: 3, heartbeatSeconds: 5 };
    hosts = await ContainerHosts.start("mvf", ["relay", "source", "target"], options);
    for (const node of hosts.local.nodes) await node.waitUntilReady();
    await ctl(
      `service create --name db --volume data:/data --sticky-volumes --constraint node.hostname==source ${image}`,
    );
    await ctl("service update db --constraint-rm node.hostname==source");
    writeFileSync(fileOn("source"), payload);
    return () => hosts.destroy();
  });

  test.each([
    ["through the leader", "32kb"],
    ["directly", "20mb"],
  ])("is canceled by Ctrl-C while it copies %s", async (way, burst) => {
    expect(await interruptMove(async (client) => client.kill("SIGINT"), "relay", burst)).toBe(130);
    expect(countLogged(`copying a volume ${way}`)).toBe(1);
    await hosts.until("the empty volume to be removed", listVolumes, /^source\/data\n$/);
  });

  test("leaves no container on the target", async () => {
    expect(await hosts.engine("target").docker("ps", "-aq", "-f", "name=^db")).toBe("");
    // From here on, the volume shows that the target is part of a listing. It is kept, because no move created it.
    await hosts.engine("target").docker("volume", "create", "data");
  });

  // The relay is the leader until it is killed.
  test.each(["source", "target", "relay"])("fails if swarmd is killed on the %s", async (name) => {
    const exitCode = await interruptMove(
      async () => {
        await nodeOf(name).stop("SIGKILL");
        nodeOf(name).start();
      },
      name === "target" ? "source" : "target",
    );
    expect(exitCode).toBe(1);
  });

  test("leaves no partial copy on a target that restarts after the move has failed", async () => {
    await nodeOf("target").stop("SIGKILL");
    const label = "--label=swarmkit.ts.staging-for=data";
    await hosts.engine("target").docker("volume", "create", label, "data.incoming-0");
    nodeOf("target").start();
    await hosts.until(
      "its removal",
      () => hosts.engine("target").docker("volume", "ls", "-q"),
      /^data\n$/,
    );
    await untilAllReady();
  });

  test("leaves no partial copy on a target that is unreachable until the leader has changed", async () => {
    const setLink = (state: string) => hosts.runOn("target", "ip", "link", "set", "eth0", state);
    const exitCode = await interruptMove(async (client) => {
      await Promise.all([once(client, "close"), setLink("down")]);
      // Neither manager remembers the failed cleanup after this.
      const others = [nodeOf("relay"), nodeOf("source")];
      await Promise.all(others.map((node) => node.stop("SIGKILL")));
      for (const node of others) node.start();
      await hosts.local.waitUntilServing();
      await setLink("up");
      await hosts.until("the target", listVolumes, /target\/data\n/);
    });
    expect(exitCode).toBe(1);
  });

  test("succeeds afterward although its direct link goes silent, and leaves no partial copy", async () => {
    await untilAllReady();
    await throttle("20mb");
    const cutLink = async () => {
      await untilPartialCopy();
      // The link is the connection that has carried megabytes. That of the previous test may still be closing.
      const link = /:4242 +\S+:(\d+) .*bytes_acked:\d{7}/;
      const filter = ["state", "established", "dst", hosts.engine("target").address];
      const list = () => hosts.runOn("source", "ss", "-tinOH", ...filter);
      const [, port] = link.exec(await hosts.until("the link", list, link)) ?? [];
      for (const rule of [`INPUT -p tcp --dport ${port}`, `OUTPUT -p tcp --sport ${port}`])
        await hosts.runOn("target", "iptables", "-I", ...rule.split(" "), "-j", "DROP");
      await limitSource("del dev eth0 root");
    };
    const before = countLogged("continuing through the leader");
    await Promise.all([ctl("service move db target"), cutLink()]);
    expect(countLogged("continuing through the leader")).toBe(before + 1);
    expect(readFileSync(fileOn("target")).equals(payload)).toBe(true);
    expect([await findContainer("source"), await listVolumes()]).toEqual([
      "",
      "source/data\ntarget/data\n",
    ]);
  });
});

async function untilPartialCopy(): Promise<void> {
  const partial = join(hosts.engine("target").path, "data/volumes/*.incoming-*/_data/payload");
  await hosts.until("the partial copy", async () => globSync(partial).join(), /payload/);
}

async function untilAllReady(): Promise<void> {
  await hosts.local.api.until(
    "all nodes to be READY",
    ({ nodes }) => nodes.every(({ status }) => status.state === "READY") || undefined,
  );
}

/** Checks that the task was not disturbed, and returns the exit code of the client, which is connected to `manager`. */
async function interruptMove(
  fault: (client: ReturnType<typeof spawn>) => Promise<unknown>,
  manager = "relay",
  burst = "20mb",
): Promise<number> {
  await untilAllReady();
  // A restarted node can be listed as ready before its own manager serves requests.
  await hosts.local.waitUntilServing(nodeOf(manager));
  await throttle(burst);
  const container = await findContainer("source");
  const { words, environment } = toNodeCommand(nodeOf(manager), [
    "service",
    "move",
    "db",
    "target",
  ]);
  const client = spawn(process.execPath, words, { env: environment });
  const closed = once(client, "close");
  let output = "";
  client.stderr.on("data", (chunk) => {
    output += chunk;
  });
  await hosts.until("the copy", async () => output, /copying its volumes/);
  // Between two steps, a move would survive a quick restart.
  await untilPartialCopy();
  await fault(client);
  const [exitCode] = await closed;
  expect(output).toContain("the task keeps its node and its data");
  await hosts.until(
    "the partial copy to be removed",
    listVolumes,
    /^source\/data\n(?!.*incoming)/s,
  );
  expect([await findContainer("source"), await findContainer("target")]).toEqual([container, ""]);
  expect(readFileSync(fileOn("source")).equals(payload)).toBe(true);
  return exitCode;
}
