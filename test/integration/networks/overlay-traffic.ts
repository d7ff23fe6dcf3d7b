// Tests service discovery, load balancing and the routing mesh on the hosts one, two and three.
import { spawn } from "node:child_process";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import {
  callFromTask,
  clearSwarm,
  containerHostname,
  ctl,
  hosts,
  image,
  resolve,
} from "./shared-hosts.ts";

const names = ["one", "two", "three"] as const;

export function overlayTrafficSuite(): void {
  beforeAll(async () => {
    await ctl("network", "create", "back");
    const flags = ["--network", "back", "--replicas", "3", "--publish", "8080:80"];
    await ctl("service", "create", "--name", "web", ...flags, image);
    await ctl("service", "create", "--name", "caller", "--network", "back", image);
  });

  afterAll(clearSwarm);

  test("resolve service and task names", async () => {
    const [address] = await resolve("caller", "web");
    expect(address).toMatch(/^10\./);
    expect(await resolve("caller", "WEB")).toEqual([address]);
    const tasks = await resolve("caller", "tasks.web");
    expect(new Set(tasks).size).toBe(3);
    expect(tasks).not.toContain(address);
    expect(tasks).toContain((await resolve("caller", "web.2"))[0]);
    expect(await resolve("caller", "nobody")).toEqual([]);
  });

  test("load-balance connections to a virtual IP", async () => {
    const [address = ""] = await resolve("caller", "web");
    expect(await callTwentyTimes(() => callFromTask("caller", address))).toBe(3);
  });

  test("respond on the published port of every host", async () => {
    for (const name of names) {
      for (const target of ["127.0.0.1", ...names.map((other) => hosts.engine(other).address)]) {
        expect(await callFromHost(name, target)).toMatch(containerHostname);
      }
    }
    const { address } = hosts.engine("one");
    expect(await callTwentyTimes(() => callFromHost("two", address))).toBe(3);
  });

  test("see the client's source IP, whichever host receives the request", async () => {
    for (const name of names) {
      // A node masquerades clients until it has probed the task.
      const callers = (): Promise<string> => callFromOutside(hosts.engine(name).address);
      await hosts.until(`${name} to preserve the source IP`, callers, /^192\.0\.2\.4$/);
    }
  });

  test("keep serving while swarmd is killed and restarted", async () => {
    const [address = ""] = await resolve("caller", "web");
    for (const node of hosts.local.nodes) await node.stop("SIGKILL");
    expect(await callFromTask("caller", address)).toMatch(containerHostname);
    expect(await callFromHost("three", "127.0.0.1")).toMatch(containerHostname);
    for (const node of hosts.local.nodes) node.start();
    await hosts.local.waitUntilServing();
    await hosts.until(
      "names to be found again",
      () => resolve("caller", "web").then(String),
      /^10\./,
    );
    expect(await callTwentyTimes(() => callFromTask("caller", address))).toBe(3);
  });

  test("forward external names to the DNS servers that they specify", useOwnDnsServer);

  test("refuse connections to a service without tasks, and leave no namespace behind", async () => {
    const [address = ""] = await resolve("caller", "web");
    await ctl("service", "scale", "web=0");
    await hosts.until("a refusal", () => callFromTask("caller", address), /^refused$/);
    await ctl("service", "rm", "web", "caller");
    await ctl("network", "rm", "back");
    for (const name of names) {
      const left = (): Promise<string> => hosts.listNamespaces(name);
      await hosts.until(`${name} to have only the ingress network`, left, /^sk-\w+$/);
    }
  });
}

async function useOwnDnsServer(): Promise<void> {
  const { address, pid } = hosts.engine("one");
  const server = spawn("nsenter", [`--net=/proc/${pid}/ns/net`, ...dnsServer]);
  onTestFinished(() => void server.kill());
  // On the server's own host, the response would come from another address than the query went to.
  const elsewhere = ["--constraint", "node.hostname!=one"];
  const flags = ["--network", "back", "--dns", address, ...elsewhere];
  await ctl("service", "create", "--name", "asker", ...flags, image);
  const ask = (name: string) => () => hosts.exec("asker", "nslookup", "-type=a", name);
  await hosts.until("its own server", ask("elsewhere.example"), /^Address: 203\.0\.113\.7$/m);
  await hosts.until("the swarm's names", ask("web"), /^Address: 10\./m);
  await ctl("service", "rm", "asker");
}

/** A DNS server that gives the same answer to every query. */
const dnsServer = [
  ...["--", process.execPath, "-e"],
  `const socket = require("node:dgram").createSocket("udp4");
  socket.on("message", (query, { address, port }) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const head = Buffer.from([...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, 1, 0, 0, 0, 0]);
    const answer = Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, 203, 0, 113, 7]);
    socket.send(Buffer.concat([head, question, answer]), port, address);
  });
  socket.bind(53);`,
];

/** Returns the number of different tasks that respond. */
async function callTwentyTimes(call: () => Promise<string>): Promise<number> {
  const answers = new Set<string>();
  for (let count = 0; count < 20; count += 1) answers.add(await call());
  for (const each of answers) expect(each).toMatch(containerHostname);
  return answers.size;
}

async function callFromHost(name: string, target: string): Promise<string> {
  const url = `http://${target}:8080/cgi-bin/who`;
  return (await hosts.runOn(name, "curl", "-sS", "--max-time", "3", url)).trim();
}

/** Returns the source IPs that tasks see in ten requests from outside the swarm. */
async function callFromOutside(target: string): Promise<string> {
  const callers = new Set<string>();
  for (let count = 0; count < 10; count += 1) {
    const url = `http://${target}:8080/cgi-bin/caller`;
    callers.add(await hosts.runOutside("curl", "-sS", "--max-time", "3", url));
  }
  return [...callers].join(" ");
}
