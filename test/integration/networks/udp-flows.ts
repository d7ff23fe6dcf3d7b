// Tests UDP clients that reuse one socket, as syslog and statsd clients do, while their service changes.
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import { clearSwarm, create, ctl, hosts, image, on } from "./shared-hosts.ts";

const names = ["one", "two"] as const;
/** Flows per route, so that a service with two tasks has some on each. */
const socketCount = 8;

/** Sends its name and the socket's number 5 times a second from each socket. */
const sender = `const [, name, address, port] = process.argv;
for (let number = 0; number < ${socketCount}; number += 1) {
  const socket = require("node:dgram").createSocket(address.includes(":") ? "udp6" : "udp4");
  setInterval(() => socket.send(name + " " + number, Number(port), address, () => {}), 200);
}`;

/** Prints each different datagram once, and once more after its source address. */
const receiver = `const seen = new Set();
require("node:dgram").createSocket("udp4").on("message", (message, { address }) => {
  for (const line of [String(message), address + " " + message]) {
    if (seen.size < seen.add(line).size) console.log(line);
  }
}).bind(Number(process.argv[1]));`;

const children: ChildProcess[] = [];
const routes = new Set<string>();

export function udpFlowsSuite(): void {
  beforeAll(async () => {
    await ctl("network", "create", "back");
    await Promise.all(
      names.map((name) => create(`client-${name}`, "--network", "back", ...on(name), image)),
    );
    for (const name of names) {
      send(`port-of-${name}`, await hosts.launcherOutside(), hosts.engine(name).address, 5514);
    }
    send("ipv6", hosts.engine("two").launcher, "::1", 5514);
  });

  afterAll(async () => {
    for (const child of children) child.kill();
    await clearSwarm();
  });

  test("reach a service that is created after they have started", async () => {
    for (const name of names) {
      const flows = () => hosts.runOn(name, "conntrack", "-L", "-p", "udp");
      await hosts.until("an untranslated flow", flows, /dport=5514/);
    }
    const flags = ["--network", "back", "--publish", "5514:514/udp", "--restart-delay", "0s"];
    await create("log", ...flags, ...on("two"), image);
    const answer = await hosts.exec("client-one.1", "nslookup", "-type=a", "log");
    const [, virtualIp = ""] = /Name:.*\nAddress: (\S+)/.exec(answer) ?? [];
    for (const name of names) {
      send(`vip-from-${name}`, await hosts.launcherOf(`client-${name}.1`), virtualIp, 514);
    }
    await expectAllAtTask();
  });

  test("move to the new task in an update, and keep their source IP", async () => {
    await ctl("service", "update", "--force", "log");
    await expectAllAtTask();
    const outside = names.map((name) => `192.0.2.3 port-of-${name}`);
    await expectAll(outside, await hosts.launcherOf("log"), 514);
  });

  test("move to the new task after a crash", async () => {
    await crash();
    await expectAllAtTask();
  });

  test("reach the remaining task after scaling to zero, two and one", async () => {
    for (const count of [0, 2, 1]) await ctl("service", "scale", `log=${count}`);
    await hosts.until("one task", () => hosts.countContainers("log"), /^1$/);
    await expectAllAtTask();
  });

  test("move to the new task after a crash while the node's swarmd is down", async () => {
    const [, worker] = hosts.local.nodes;
    await worker?.stop("SIGKILL");
    await crash(() => worker?.start());
    await expectAllAtTask();
  });

  test("reach a host program after the service is removed", async () => {
    await ctl("service", "rm", "log");
    const sockets = () => hosts.runOn("one", "ss", "-Hlun", "sport = :5514");
    await hosts.until("the port to be free", sockets, /^$/);
    await expectAll(["port-of-one"], hosts.engine("one").launcher, 5514);
  });
}

async function crash(meanwhile?: () => void): Promise<void> {
  const engine = hosts.engine("two");
  const list = async () => (await engine.findContainers("^log\\.")).join();
  const old = await list();
  const pid = await engine.docker("inspect", "--format", "{{.State.Pid}}", old);
  const inHost = ["--target", String(engine.pid), "--pid", "--"];
  await runOrThrow("nsenter", [...inHost, "kill", "-KILL", pid.trim()]);
  meanwhile?.();
  await hosts.until("the next task", list, new RegExp(`^(?!${old})\\w`));
}

function start(launcher: readonly string[], ...words: readonly string[]): ChildProcess {
  const [program = "", ...rest] = launcher;
  // A program in a host's process namespace is a grandchild, which a signal would not reach.
  const bound = ["setpriv", "--pdeathsig", "KILL", process.execPath, "-e", ...words];
  const child = spawn(program, [...rest, ...bound], { stdio: ["ignore", "pipe", "inherit"] });
  children.push(child);
  return child;
}

function send(route: string, launcher: readonly string[], address: string, port: number): void {
  routes.add(route);
  start(launcher, sender, route, address, String(port));
}

async function expectAllAtTask(): Promise<void> {
  await expectAll([...routes], await hosts.launcherOf("log"), 514);
}

/** The limit is well below the 30 seconds after which a node checks everything anyway. */
async function expectAll(
  expected: readonly string[],
  launcher: readonly string[],
  port: number,
): Promise<void> {
  const flowsOf = (route: string) =>
    Array.from({ length: socketCount }, (_, number) => `${route} ${number}`);
  const missing = new Set(expected.flatMap(flowsOf));
  const child = start(launcher, receiver, String(port));
  if (child.stdout === null) throw new Error("the receiver has no output");
  const lines = createInterface({ input: child.stdout, signal: AbortSignal.timeout(15_000) });
  for await (const line of lines) {
    missing.delete(line);
    if (missing.size === 0) break;
  }
  child.kill();
  expect([...missing]).toEqual([]);
}
