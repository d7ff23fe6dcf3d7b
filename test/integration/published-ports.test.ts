// Tests published ports on hosts with other programs and IP addresses, with real kernel networking and engines.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("published-ports.test.ts") && hasNetworkLabFor("published ports");
const names = ["one", "two"] as const;
const image = "swarmkit-test:latest";
/** An address of documentation's for each host. */
const ipv6Of = (name: string): string => `2001:db8::${name === "one" ? 1 : 2}`;

describe.runIf(isPossible)("a published port", () => {
  let hosts: ContainerHosts;
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

  beforeAll(async () => {
    hosts = await ContainerHosts.start("p", names);
    for (const name of names) {
      const address = `${ipv6Of(name)}/64`;
      await hosts.runOn(name, "ip", "-6", "addr", "add", address, "dev", "eth0", "nodad");
    }
    const here = ["--constraint", "node.hostname==two"];
    const ports = ["--publish", "8080:80", "--publish", "5353:53/udp"];
    await ctl("service", "create", "--name", "web", ...here, ...ports, image);
    return () => hosts.destroy();
  });

  test("answers callers by IPv6 on every address of every host", async () => {
    for (const name of names) {
      for (const target of ["::1", ...names.map(ipv6Of)]) {
        expect(await callFrom(hosts, name, `[${target}]:8080`, "who")).toMatch(container);
      }
    }
    expect(await callFrom(hosts, "one", `[${ipv6Of("two")}]:8080`, "caller")).toMatch(
      /^10\.0\.0\.\d+$/,
    );
  });

  test("passes on their datagrams, and answers from the address that was called", async () => {
    const [program = "", ...words] = [...(await hosts.launcherOf("web.1")), ...echoing];
    const echo = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
    onTestFinished(() => void echo.kill());
    await once(echo.stdout, "data");
    for (const target of ["::1", ...names.map(ipv6Of)]) {
      expect(await hosts.runOn("one", process.execPath, "-e", asking, target)).toBe("hello");
    }
  });

  test("is left to a program of the host, and people hear of it", async () => {
    const program = await startProgram("one", 9000);
    const shop = ["--name", "shop", "--publish", "9000:80", "--constraint", "node.hostname==two"];
    const { stderr } = await hosts.local.ctl("service", "create", ...shop, image);
    const news =
      /port 9000\/tcp does not reach shop on every node: in use by (node|MainThread) on one/;
    expect(stderr).toMatch(news);
    expect(await callFrom(hosts, "one", "127.0.0.1:9000", "who")).toBe("a program");
    expect(await callFrom(hosts, "one", `${hosts.engine("two").address}:9000`, "who")).toMatch(
      container,
    );
    expect(await ctl("task", "why", "shop")).toMatch(news);
    expect(await ctl("service", "inspect", "shop")).toMatch(news);
    expect(await ctl("network", "doctor", "one")).toMatch(news);
    expect((await hosts.local.ctl("service", "ps", "shop")).stderr).toMatch(news);
    program.kill();
    // Nodes try again when something changes, and else every half minute.
    await ctl("service", "scale", "--detach", "shop=2");
    const call = (): Promise<string> => callFrom(hosts, "one", "127.0.0.1:9000", "who");
    await hosts.until("the port to be free", call, container);
    await hosts.until("no news", () => ctl("network", "doctor"), /report no problems/);
  });

  test("works over IPv4 past swarmd's limit of open files", () => publishTooMany(hosts));

  test("goes on by IPv4 without swarmd, and belongs to whoever has taken it meanwhile", async () => {
    const node = hosts.local.nodes.find(({ name }) => name === "two");
    await node?.stop("SIGKILL");
    expect(await callFrom(hosts, "two", "127.0.0.1:8080", "who")).toMatch(container);
    await expect(callFrom(hosts, "two", "[::1]:8080", "who")).rejects.toThrow(/refused|connect/);
    await startProgram("two", 8080);
    expect(await callFrom(hosts, "two", "127.0.0.1:8080", "who")).toMatch(container);
    node?.start();
    const call = (): Promise<string> => callFrom(hosts, "two", "127.0.0.1:8080", "who");
    await hosts.until("the program to have the port", call, /^a program$/);
  });

  /** A program of a host's own that answers on a port. */
  async function startProgram(name: string, port: number): Promise<ChildProcess> {
    const within = ["--target", String(hosts.engine(name).pid), "--mount", "--net", "--pid", "--"];
    const answer = `require("node:http").createServer((_, answer) => answer.end("a program"))
      .listen(${port}, () => console.log("listens"))`;
    // A program that sees the host's processes is not the one that is started here, but ends with it.
    const bound = ["setpriv", "--pdeathsig", "KILL", process.execPath, "-e", answer];
    const child = spawn("nsenter", [...within, ...bound]);
    onTestFinished(() => void child.kill());
    await once(child.stdout, "data");
    return child;
  }
});

async function callFrom(
  hosts: ContainerHosts,
  name: string,
  target: string,
  what: string,
): Promise<string> {
  const url = `http://${target}/cgi-bin/${what}`;
  return (await hosts.runOn(name, "curl", "-gsS", "--max-time", "3", url)).trim();
}

async function publishTooMany(hosts: ContainerHosts): Promise<void> {
  const stateDirectory = hosts.local.nodes[0]?.stateDirectory;
  const found = await runOrThrow("pgrep", ["-f", `^${process.execPath} .* ${stateDirectory} `]);
  await runOrThrow("prlimit", ["--pid", found.stdout.trim(), "--nofile=400"]);
  const tcpPorts = Array.from({ length: 200 }, (_, index) => `--publish=${30_000 + index}:80`);
  const ports = ["--publish", "20000-20299:20000-20299/udp", ...tcpPorts];
  const many = [
    "--name",
    "many",
    "--replicas",
    "2",
    "--no-resolve-image",
    "--constraint",
    "node.hostname==one",
  ];
  const { stderr } = await hosts.local.ctl("service", "create", ...many, ...ports, image);
  const news = /one: swarmd's limit of 400 open files is too low for \d+ published ports/;
  expect(stderr).toMatch(news);
  expect(await hosts.local.mustCtl("task", "why", "many")).toMatch(news);
  expect(await callFrom(hosts, "one", "127.0.0.1:30199", "who")).toMatch(container);
  expect(await callFrom(hosts, "one", "[::1]:8080", "who")).toMatch(container);
  await hosts.local.mustCtl("service", "rm", "many");
  await hosts.until(
    "no news",
    () => hosts.local.mustCtl("network", "doctor"),
    /report no problems/,
  );
}

/** A container's host name. */
const container = /^[0-9a-f]{12}$/;

/** Sends back what comes to port 53. */
const echoing = [
  ...[process.execPath, "-e"],
  `const socket = require("node:dgram").createSocket("udp4");
  socket.on("message", (message, { address, port }) => socket.send(message, port, address));
  socket.bind(53, () => console.log("listens"));`,
];

/** Takes an answer only from the address that it has asked. */
const asking = `const socket = require("node:dgram").createSocket("udp6");
  socket.connect(5353, process.argv[1], () => socket.send("hello"));
  socket.on("message", (message) => process.stdout.write(message, () => process.exit()));
  setTimeout(() => process.exit(1), 3000);`;
