import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { MeshPort } from "../../../../core/network/mesh.ts";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { silentLogger } from "../../../base/log.ts";
import { ProblemReports } from "../problem-reports.ts";
import { PublishedPorts } from "./published-ports.ts";

async function listen(port: number): Promise<Server> {
  const server = createServer().listen(port, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return server;
}

function open(descriptorsMax = Infinity) {
  const problems = new ProblemReports(() => undefined);
  const told: string[] = [];
  const ports = new PublishedPorts({
    clock: new ManualClock(),
    log: silentLogger,
    problems,
    descriptorsMax: () => descriptorsMax,
    changed: () => told.push([...ports.taken.keys()].join()),
  });
  onTestFinished(() => ports.close());
  return { ports, problems, told };
}

function tcp(published: number): MeshPort {
  return { protocol: "tcp", published, target: 80, tasks: [], isSticky: false };
}

test("a port is routed to the mesh and reserved, unless another program listens on it", async () => {
  const program = await listen(0);
  const { port } = program.address() as AddressInfo;
  const { ports, told } = open();
  const sctp: MeshPort = { ...tcp(port), protocol: "sctp" };
  expect(await ports.claim([tcp(port), sctp])).toEqual([sctp]);
  expect(await ports.claim([tcp(port)])).toEqual([]);
  program.close();
  await once(program, "close");
  expect(await ports.claim([tcp(port)])).toEqual([tcp(port)]);
  expect(told).toEqual([`${port}/tcp`, ""]);
  await expect(listen(port)).rejects.toMatchObject({ code: "EADDRINUSE" });
  ports.keepOnly([]);
  await listen(port);
});

test("a port used only as the source of an outgoing connection is routed to the mesh", async () => {
  const server = await listen(0);
  const { port } = server.address() as AddressInfo;
  const caller = connect({ port, host: "127.0.0.1" });
  onTestFinished(() => void caller.destroy());
  await once(caller, "connect");
  const wanted = [tcp(caller.localPort ?? 0)];
  expect(await open().ports.claim(wanted)).toEqual(wanted);
});

test("at the open file limit, a free port is forwarded but not reserved, and a used one is skipped", async () => {
  const servers = await Promise.all([0, 0, 0].map(listen));
  const portOf = (server: Server): number => (server.address() as AddressInfo).port;
  servers.sort((left, right) => portOf(left) - portOf(right));
  const [held = 0, excess = 0, taken = 0] = servers.map(portOf);
  await Promise.all(servers.slice(0, 2).map((server) => once(server.close(), "close")));
  const { ports, problems } = open(4);
  expect(await ports.claim([taken, excess, held].map(tcp))).toEqual([excess, held].map(tcp));
  expect([...problems.all.values()]).toMatchObject([
    {
      why: expect.stringContaining("limit of 4 open files"),
      remedy: expect.stringContaining("12"),
    },
  ]);
  await expect(listen(held)).rejects.toMatchObject({ code: "EADDRINUSE" });
  await listen(excess);
  await ports.claim([tcp(held)]);
  expect(problems.all.size).toBe(0);
});
