// Tests overlay networks between hosts, with real kernel networking and engines.
import { spawn } from "node:child_process";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("overlay-networks.test.ts") && hasNetworkLabFor("overlay networks");
const names = ["one", "two", "three"] as const;
const image = "swarmkit-test:latest";

let hosts: ContainerHosts;

describe.runIf(isPossible)("services on three hosts", () => {
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

  beforeAll(async () => {
    hosts = await ContainerHosts.start("o", names);
    await ctl("network", "create", "back");
    const flags = ["--network", "back", "--replicas", "3", "--publish", "8080:80"];
    await ctl("service", "create", "--name", "web", ...flags, image);
    await ctl("service", "create", "--name", "caller", "--network", "back", image, "sleep", "1000");
    return () => hosts.destroy();
  });

  test("find each other by names", async () => {
    const [address] = await resolve("web");
    expect(address).toMatch(/^10\./);
    expect(await resolve("WEB")).toEqual([address]);
    const tasks = await resolve("tasks.web");
    expect(new Set(tasks).size).toBe(3);
    expect(tasks).not.toContain(address);
    expect(tasks).toContain((await resolve("web.2"))[0]);
    expect(await resolve("nobody")).toEqual([]);
  });

  test("share the calls to a service's address", async () => {
    const [address = ""] = await resolve("web");
    expect(await callTwentyTimes(() => callFromTask(address))).toBe(3);
  });

  test("answer on a published port of every host", async () => {
    for (const name of names) {
      for (const target of ["127.0.0.1", ...names.map((other) => hosts.engine(other).address)]) {
        expect(await callFromHost(name, target)).toMatch(answer);
      }
    }
    const { address } = hosts.engine("one");
    expect(await callTwentyTimes(() => callFromHost("two", address))).toBe(3);
  });

  test("see who has called, whichever host it was that was called", async () => {
    for (const name of names) {
      // Until a task has been asked whether it answers strangers, it sees a host's address.
      const callers = (): Promise<string> => callFromOutside(hosts.engine(name).address);
      await hosts.until(`${name} to keep callers' addresses`, callers, /^192\.0\.2\.4$/);
    }
  });

  test("go on while swarmd is killed and started again", async () => {
    const [address = ""] = await resolve("web");
    for (const node of hosts.local.nodes) await node.stop("SIGKILL");
    expect(await callFromTask(address)).toMatch(answer);
    expect(await callFromHost("three", "127.0.0.1")).toMatch(answer);
    for (const node of hosts.local.nodes) node.start();
    await hosts.local.waitUntilServing();
    await hosts.until("names to be found again", () => resolve("web").then(String), /^10\./);
    expect(await callTwentyTimes(() => callFromTask(address))).toBe(3);
  });

  test("ask servers of their own for names that are not the swarm's", async () => {
    const { address, pid } = hosts.engine("one");
    const server = spawn("nsenter", [`--net=/proc/${pid}/ns/net`, ...answering]);
    onTestFinished(() => void server.kill());
    // Its own host would answer from another address than was asked.
    const elsewhere = ["--constraint", "node.hostname!=one"];
    const flags = ["--network", "back", "--dns", address, ...elsewhere];
    await ctl("service", "create", "--name", "asker", ...flags, image, "sleep", "1000");
    const ask = (name: string) => () => hosts.exec("asker", "nslookup", "-type=a", name);
    await hosts.until("its own server", ask("elsewhere.example"), /^Address: 203\.0\.113\.7$/m);
    await hosts.until("the swarm's names", ask("web"), /^Address: 10\./m);
    await ctl("service", "rm", "asker");
  });

  test("refuse at once what has no task, and leave nothing behind", async () => {
    const [address = ""] = await resolve("web");
    await ctl("service", "scale", "web=0");
    await hosts.until("a refusal", () => callFromTask(address), /^refused$/);
    await ctl("service", "rm", "web", "caller");
    await ctl("network", "rm", "back");
    for (const name of names) {
      const left = (): Promise<string> => hosts.listNamespaces(name);
      await hosts.until(`${name} to have the mesh's network only`, left, /^sk-\w+$/);
    }
  });

  test("leave nothing on a host that leaves its swarm", async () => {
    const leaving = hosts.local.nodes.find(({ name }) => name === "three");
    if (leaving === undefined) throw new Error("there are three hosts");
    expect(await hosts.listNamespaces("three")).not.toBe("");
    await hosts.local.mustCtlOn(leaving, "swarm", "leave");
    await leaving.waitUntilEnded();
    expect(await hosts.listNamespaces("three")).toBe("");
    expect(await hosts.runOn("three", "nft", "list", "tables")).not.toContain("swarmkit");
  });
});

/** A server of DNS that has one answer to all questions. */
const answering = [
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

/** A container's host name. */
const answer = /^[0-9a-f]{12}$/;

/** How many different tasks answer. */
async function callTwentyTimes(call: () => Promise<string>): Promise<number> {
  const answers = new Set<string>();
  for (let count = 0; count < 20; count += 1) answers.add(await call());
  for (const each of answers) expect(each).toMatch(answer);
  return answers.size;
}

/** What a task finds. */
async function resolve(name: string): Promise<readonly string[]> {
  const output = await hosts.exec("caller", "nslookup", name).catch(() => "");
  return [...output.matchAll(/^Address: ([\d.]+)$/gm)].map(([, address = ""]) => address);
}

/** Busybox' wget ends with a fault when it is linked statically. */
async function callFromTask(address: string): Promise<string> {
  const request = "printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n'";
  const command = `${request} | nc -w 3 ${address} 80 2>&1 || true`;
  const output = await hosts.exec("caller", "sh", "-c", command);
  if (output.includes("refused")) return "refused";
  return output.trim().split("\n").at(-1) ?? "";
}

async function callFromHost(name: string, target: string): Promise<string> {
  const url = `http://${target}:8080/cgi-bin/who`;
  return (await hosts.runOn(name, "curl", "-sS", "--max-time", "3", url)).trim();
}

/** Whom tasks see when one more machine calls ten times. */
async function callFromOutside(target: string): Promise<string> {
  const callers = new Set<string>();
  for (let count = 0; count < 10; count += 1) {
    const url = `http://${target}:8080/cgi-bin/caller`;
    callers.add(await hosts.runOutside("curl", "-sS", "--max-time", "3", url));
  }
  return [...callers].join(" ");
}
