// Tests what swarmd does to a real kernel from its own process, where a mistake leaks resources or ends that process.
import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { holdAddress } from "../../packages/swarmd/src/core/network/dns-standby-rules.ts";
import { bridgeInterface } from "../../packages/swarmd/src/core/network/kernel-network.ts";
import { LoneNode } from "../../scripts/bench/kernel-access/lone-node.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const source = new URL("../../packages/swarmd/src/shell/worker/network/", import.meta.url);
const header = `
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { systemClock } from "${source}../../base/clock.ts";
import { ContainerRedirects } from "${source}dns/container-redirects.ts";
import { setUpStandbyEverywhere } from "${source}dns/standby.ts";
import { RestartGuard } from "${source}dns/restart-guard.ts";
import { KernelMonitor } from "${source}kernel-monitor.ts";
import { changeRules } from "${source}kernel-tools.ts";
import { bindInside, connectInside, listenInside } from "${source}namespace-sockets.ts";
import { tryLibrary } from "${source}rule-library.ts";
const run = (script) => execFileSync("sh", ["-ec", script]).toString().trim();
const path = "/run/netns/net";
run("mount -t tmpfs tmpfs /run; ip netns add net");
const listTables = () => run("ip netns exec net nft list tables");
const print = (...values) => console.log(values.join());`;

/** Runs a program in its own namespaces, and returns the lines that it prints. */
async function runProgram(program: string): Promise<readonly string[]> {
  const node = [process.execPath, "--conditions=@swarmkit/source", "-e", header + program];
  const words = ["--net", "--mount", "prlimit", "--nofile=2000", ...node];
  return (await runOrThrow("unshare", words)).stdout.trim().split("\n");
}

const isPossible = hasNetworkLabFor("kernel access");

describe.runIf(isPossible)("libnftables", () => {
  test("is left out when it would exit or abort the process for want of a descriptor", async () => {
    const lines = await runProgram(`
      print(await tryLibrary("add table ip first", path));
      const files = [];
      while ((files.at(-1) ?? 0) < 1100) files.push(openSync("/dev/null"));
      print(await tryLibrary("add table ip high", path));
      await changeRules("add table ip high", { namespace: "net" });
      try { for (;;) files.push(openSync("/dev/null")); } catch {}
      closeSync(files.shift());
      print(await tryLibrary("add table ip full", path));
      for (const file of files) closeSync(file);
      print(await tryLibrary("add table ip last", path), listTables().split("\\n"));`);
    const tables = "table ip first,table ip high,table ip last";
    expect(lines).toEqual(["true", "false", "false", `true,${tables}`]);
  });

  test.each([
    ["missing", ""],
    ["replaced", 'await tryLibrary("add table ip any", path);'],
  ])("is left out when it is %s", async (_, before) => {
    const lines = await runProgram(`${before}
      run("touch /run/empty; mount --bind /run/empty $(ldd $(command -v nft) | grep -o '/.*/libnftables[^ ]*')");
      print(await tryLibrary("add table ip other", path));`);
    expect(lines).toEqual(["false"]);
  });

  test("keeps working after a call has thrown", async () => {
    const lines = await runProgram(`
      // koffi rejects an argument of this type.
      print(await tryLibrary({ length: 1 }, path), await tryLibrary("add table ip next", path));`);
    expect(lines).toEqual(["false,true"]);
  });

  test("is never given the ruleset of the host or of a container that is not trusted", async () => {
    const lines = await runProgram(`
      const isLoaded = () => readFileSync("/proc/self/maps", "utf8").includes("libnftables");
      await changeRules("add table ip host");
      await changeRules("add table ip container", { sandbox: path });
      print(isLoaded(), listTables());
      await changeRules("delete table ip container", { namespace: "net" });
      print(isLoaded(), listTables());`);
    expect(lines).toEqual(["false,table ip container", "true,"]);
  });

  test("leaves errors, interface indexes and a burst's excess to the program", async () => {
    const lines = await runProgram(`
      const change = (script) => changeRules(script, { namespace: "net" });
      print(await change("delete table ip absent").catch(({ message }) => /No such file/.test(message)));
      run("ip link add other type bridge; ip link add same type bridge; ip -n net link add same type bridge");
      await change("table ip t { chain c { iif same accept; }; }");
      print(run("ip netns exec net nft list ruleset").includes('iif "same"'));
      await Promise.all(Array.from({ length: 40 }, (_, n) => change("add table ip t" + n)));
      print(listTables().split("\\n").length);`);
    expect(lines).toEqual(["true", "true", "41"]);
  });
});

test.runIf(isPossible)("preparing an upgrade leaves held queries to the next server", async () => {
  const name = "sk-0123456789ab";
  const lines = await runProgram(`
    run(\`ip netns add ${name}
      ip -n ${name} link add ${bridgeInterface} up type bridge
      ip link add client up type veth peer name port netns ${name}
      ip -n ${name} link set port master ${bridgeInterface} up
      ip -n ${name} address add 10.0.0.1/24 dev ${bridgeInterface}
      ip address add 10.0.0.2/24 dev client
      ip netns exec ${name} sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'\`);
    await setUpStandbyEverywhere();
    bindInside("/proc/self/ns/net", "10.0.0.2", 0).send("query", 53, "10.0.0.1");
    while (run("ip -n ${name} neigh show ${holdAddress}") === "") await setTimeout(10);
    await setUpStandbyEverywhere();
    const query = once(bindInside("/run/netns/${name}", "10.0.0.1", 53), "message");
    await new RestartGuard().serve({ id: "net", namespace: "${name}", address: "10.0.0.1/24" });
    print(await Promise.race([query.then(([message]) => message), setTimeout(10_000, "lost")]));
    process.exit();`);
  expect(lines).toEqual(["query"]);
});

test.runIf(isPossible)("a container that has flushed its rules gets its DNS back", async () => {
  const lines = await runProgram(`
    run("ip -n net link set lo up");
    bindInside(path, "127.0.0.11", 4001);
    await listenInside(path, "127.0.0.11", 4002);
    const readRules = () => run("ip netns exec net nft list ruleset");
    const { promise: completion, resolve: completed } = Promise.withResolvers();
    const containers = new ContainerRedirects({ clock: systemClock, changed() {}, completed });
    const endpoint = { address: "10.0.0.2", serverAddress: "10.0.0.1", hasVersion4: true };
    const joining = { iface: "moved", isTrusted: false };
    await containers.join("/run/netns/stuck", { ...endpoint, address: "10.0.0.3" }, joining);
    await containers.join(path, endpoint, joining);
    await completion;
    const before = readRules();
    run("ip netns exec net nft flush ruleset");
    // Confined containers cannot have done this, so they cost nothing.
    await containers.check(() => true);
    print(readRules() === "");
    await containers.check(() => false);
    print(before.includes(":4001"), readRules() === before, containers.all[0].isBusy);
    process.exit();`);
  expect(lines).toEqual(["true", "true,true,true"]);
});

describe.runIf(isPossible)("swarmd's process", () => {
  test("stays in its namespace when it cannot enter another, or fails there", async () => {
    const lines = await runProgram(`
      const home = readlinkSync("/proc/self/ns/net");
      for (const path of ["/run/netns/absent", "/dev/null"])
        try { connectInside(path, { host: "127.0.0.1", port: 9 }); } catch ({ code }) { print(code); }
      const socket = connectInside(path, { host: "127.0.0.1", port: 9, localAddress: "192.0.2.9" });
      print(await new Promise((resolve) => socket.on("error", () => resolve("failed"))));
      print(readlinkSync("/proc/self/ns/net") === home);`);
    expect(lines).toEqual(["ENOENT", "EINVAL", "failed", "true"]);
  });

  test("sleeps through bans, but wakes for a rule and counts lost announcements", async () => {
    const lines = await runProgram(`
      run("nft 'add table ip other; add set ip other banned { type ipv4_addr; }'");
      const monitor = new KernelMonitor(["nftables"]);
      const first = monitor.readRevision();
      run("nft 'add element ip other banned { 10.0.0.1 }'");
      print(monitor.readRevision() === first);
      const woken = monitor.awaitChange(first, new AbortController().signal).then(() => "woken");
      await changeRules("add chain ip other forward");
      print(await Promise.race([woken, setTimeout(10_000, "asleep")]));
      const second = monitor.readRevision();
      const addresses = Array.from({ length: 50_000 }, (_, n) => "10.1." + (n >> 8) + "." + (n % 256));
      writeFileSync("/run/bans", "add element ip other banned { " + addresses + " }");
      run("nft -f /run/bans");
      print(monitor.readRevision() === second);
      process.exit();`);
    expect(lines).toEqual(["true", "woken", "false"]);
  });

  test("keeps its descriptors and threads over many networks and containers", async () => {
    await using node = await LoneNode.start(resolve("."));
    const cycle = async (number: number, capabilities: string[] = []): Promise<void> => {
      await node.addNetwork(number);
      await node.addContainer(number, number, capabilities);
      await node.removeContainer(number);
      await node.removeNetwork(number);
    };
    const count = (what: string): number => readdirSync(`/proc/${node.pid}/${what}`).length;
    const countChildren = (): number =>
      readFileSync(`/proc/${node.pid}/task/${node.pid}/children`, "utf8").trim().split(" ").length;
    await cycle(1, ["CAP_NET_ADMIN"]);
    // Idle shells hold descriptors for a few seconds.
    await node.until("one shell is left", () => countChildren() === 1);
    const [descriptors, threads] = [count("fd"), count("task")];
    for (let number = 2; number <= 12; number += 1) await cycle(number);
    await node.until(`at most ${descriptors} descriptors`, () => count("fd") <= descriptors);
    expect(count("task")).toBe(threads);
    expect(readFileSync(`/proc/${node.pid}/maps`, "utf8")).toContain("libnftables");
  });
});
