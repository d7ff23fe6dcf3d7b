// Tests published ports on hosts with other programs and IP addresses, with real kernel networking and engines.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import {
  clearSwarm,
  containerHostname,
  create,
  ctl,
  hosts,
  image,
  on,
  untilDiagnosed,
} from "./shared-hosts.ts";

const names = ["one", "two"] as const;
/** Each host's address in the range that is reserved for documentation. */
const ipv6Of = (name: string): string => `2001:db8::${name === "one" ? 1 : 2}`;

export function publishedPortsSuite(): void {
  beforeAll(async () => {
    for (const name of names) {
      const address = `${ipv6Of(name)}/64`;
      await hosts.runOn(name, "ip", "-6", "addr", "add", address, "dev", "eth0", "nodad");
    }
    const ports = ["--publish", "8080:80", "--publish", "5353:53/udp"];
    await create("web", ...on("two"), ...ports, image);
  });

  afterAll(clearSwarm);

  test("accepts IPv6 connections on every address of every host", async () => {
    for (const name of names) {
      for (const target of ["::1", ...names.map(ipv6Of)]) {
        expect(await callFrom(name, `[${target}]:8080`, "who")).toMatch(containerHostname);
      }
    }
    expect(await callFrom("one", `[${ipv6Of("two")}]:8080`, "caller")).toMatch(/^10\.0\.0\.\d+$/);
  });

  test("forwards IPv6 datagrams, and replies from their destination address", async () => {
    const [program = "", ...words] = [...(await hosts.launcherOf("web.1")), ...echoing];
    const echo = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
    onTestFinished(() => void echo.kill());
    await once(echo.stdout, "data");
    for (const target of ["::1", ...names.map(ipv6Of)]) {
      expect(await hosts.runOn("one", process.execPath, "-e", asking, target)).toBe("hello");
    }
  });

  test(
    "is left to a host program that already uses it, and the conflict is reported",
    testConflict,
  );

  test("works over IPv4 beyond swarmd's limit of open files", publishTooMany);

  test("keeps serving IPv4 while swarmd is down, then yields to a program that has bound it", async () => {
    const node = hosts.local.nodes.find(({ name }) => name === "two");
    await node?.stop("SIGKILL");
    expect(await callFrom("two", "127.0.0.1:8080", "who")).toMatch(containerHostname);
    await expect(callFrom("two", "[::1]:8080", "who")).rejects.toThrow(/refused|connect/);
    await startProgram("two", 8080);
    expect(await callFrom("two", "127.0.0.1:8080", "who")).toMatch(containerHostname);
    node?.start();
    const call = (): Promise<string> => callFrom("two", "127.0.0.1:8080", "who");
    await hosts.until("the program to have the port", call, /^a program$/);
  });
}

async function testConflict(): Promise<void> {
  const program = await startProgram("one", 9000);
  const shop = ["--name", "shop", "--no-resolve-image", "--publish", "9000:80", ...on("two")];
  const { stderr } = await hosts.local.ctl("service", "create", ...shop, image);
  const warning =
    /port 9000\/tcp does not reach shop on every node: in use by node-MainThread on one/;
  expect(stderr).toMatch(warning);
  expect(await callFrom("one", "127.0.0.1:9000", "who")).toBe("a program");
  expect(await callFrom("one", `${hosts.engine("two").address}:9000`, "who")).toMatch(
    containerHostname,
  );
  expect(await ctl("task", "why", "shop")).toMatch(warning);
  expect(await ctl("service", "inspect", "shop")).toMatch(warning);
  expect(await ctl("network", "doctor", "one")).toMatch(warning);
  expect((await hosts.local.ctl("service", "ps", "shop")).stderr).toMatch(warning);
  program.kill();
  // Nodes retry after any change, and otherwise every 30 seconds.
  await ctl("service", "scale", "--detach", "shop=2");
  const call = (): Promise<string> => callFrom("one", "127.0.0.1:9000", "who");
  await hosts.until("the port to be free", call, containerHostname);
  await untilDiagnosed(/report no problems/);
}

/** Starts a web server directly on a host. */
async function startProgram(name: string, port: number): Promise<ChildProcess> {
  const within = ["--target", String(hosts.engine(name).pid), "--mount", "--net", "--pid", "--"];
  const answer = `require("node:http").createServer((_, answer) => answer.end("a program"))
      .listen(${port}, () => console.log("listens"))`;
  // In the host's PID namespace the server is a grandchild, so it must exit with its parent.
  const bound = ["setpriv", "--pdeathsig", "KILL", process.execPath, "-e", answer];
  const child = spawn("nsenter", [...within, ...bound]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, "data");
  return child;
}

async function callFrom(name: string, target: string, what: string): Promise<string> {
  const url = `http://${target}/cgi-bin/${what}`;
  return (await hosts.runOn(name, "curl", "-gsS", "--max-time", "3", url)).trim();
}

async function publishTooMany(): Promise<void> {
  const stateDirectory = hosts.local.nodes[0]?.stateDirectory;
  const found = await runOrThrow("pgrep", ["-f", `^${process.execPath} .* ${stateDirectory} `]);
  await runOrThrow("prlimit", ["--pid", found.stdout.trim(), "--nofile=400"]);
  const tcpPorts = Array.from({ length: 200 }, (_, index) => `--publish=${30_000 + index}:80`);
  const ports = ["--publish", "20000-20299:20000-20299/udp", ...tcpPorts];
  const many = ["--name", "many", "--replicas", "2", "--no-resolve-image", ...on("one")];
  const { stderr } = await hosts.local.ctl("service", "create", ...many, ...ports, image);
  const warning = /one: swarmd's limit of 400 open files is too low for \d+ published ports/;
  expect(stderr).toMatch(warning);
  expect(await ctl("task", "why", "many")).toMatch(warning);
  expect(await callFrom("one", "127.0.0.1:30199", "who")).toMatch(containerHostname);
  expect(await callFrom("one", "[::1]:8080", "who")).toMatch(containerHostname);
  await ctl("service", "rm", "many");
  await untilDiagnosed(/report no problems/);
}

/** A UDP echo server on port 53. */
const echoing = [
  ...[process.execPath, "-e"],
  `const socket = require("node:dgram").createSocket("udp4");
  socket.on("message", (message, { address, port }) => socket.send(message, port, address));
  socket.bind(53, () => console.log("listens"));`,
];

/** A UDP client that accepts a reply only from the address that it sent to. */
const asking = `const socket = require("node:dgram").createSocket("udp6");
  socket.connect(5353, process.argv[1], () => socket.send("hello"));
  socket.on("message", (message) => process.stdout.write(message, () => process.exit()));
  setTimeout(() => process.exit(1), 3000);`;
