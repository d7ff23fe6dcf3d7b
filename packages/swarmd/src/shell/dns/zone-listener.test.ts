import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { decode, encode, type OptAnswer, type Packet, type RecordType } from "dns-packet";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { silentLogger } from "../base/log.ts";
import { withLength } from "./dns-message.ts";
import { connectionsMax } from "./serve-connections.ts";
import { listenForZone } from "./zone-listener.ts";

const host = "127.0.0.1";
const store = new ComponentHarness([]);
const endpoint = { ports: [{ targetPort: 80, publishedPort: 80, publishMode: "HOST" as const }] };
store.create("service", aService({ endpoint }));
for (let number = 1; number <= 120; number += 1) {
  const id = `n${number}`;
  store.create("node", aNode({ id, status: { addr: `192.0.2.${number}` } }));
  store.create(
    "task",
    aTask({ id, nodeId: id, endpoint, status: { state: "RUNNING", portStatus: endpoint } }),
  );
}
store.settle();

async function start(wantedPort = 0) {
  const clock = new ManualClock();
  const { close, port } = await listenForZone({
    address: { host, port: wantedPort },
    origin: "z.test",
    nodeId: "n1",
    view: () => store.view,
    currentIndex: () => 1,
    clock,
    log: silentLogger,
  });
  const socket = createSocket("udp4");
  onTestFinished(() => {
    close();
    socket.close();
  });
  const send = (bytes: Buffer) => socket.send(bytes, port, host);
  const udp = async (bytes: Buffer): Promise<Buffer> => {
    send(bytes);
    return (await once(socket, "message"))[0];
  };
  const tcp = async (bytes: Buffer) =>
    (await buffer(connect(port, host).end(withLength(bytes)))).subarray(2);
  return { clock, close, port, send, tcp, udp };
}

const query = (name: string, type = "A", more: Packet = {}) =>
  encode({ id: 7, questions: [{ name, type: type as RecordType }], ...more });
const option = (udpPayloadSize: number, ednsVersion = 0) =>
  ({ type: "OPT", name: ".", udpPayloadSize, ednsVersion }) as OptAnswer;
const negative = {
  flag_aa: true,
  answers: [],
  authorities: [{ name: "z.test", ttl: 5, data: { minimum: 5 } }],
};
const refused = { rcode: "REFUSED", flag_aa: false, answers: [] };

test.each([
  [
    "mixed case",
    query("N1.nOde.Z.test"),
    { flag_aa: true, answers: [{ name: "N1.nOde.Z.test", ttl: 5 }] },
  ],
  ["NS", query("z.test", "NS"), { answers: [{ data: "n1.node.z.test" }] }],
  ["ANY", query("z.test", "ANY"), { answers: [{ type: "SOA" }] }],
  ["an empty non-terminal", query("_tcp.web.z.test"), { ...negative, rcode: "NOERROR" }],
  ["a missing name", query("db.z.test"), { ...negative, rcode: "NXDOMAIN" }],
  ["another zone", query("xz.test"), refused],
  ["a dot within a label", query("web-z.test").fill(".", 16, 17), refused],
  [
    "another class",
    encode({ id: 7, questions: [{ name: "z.test", type: "A", class: "CH" }] }),
    refused,
  ],
  ["AXFR", query("z.test", "AXFR"), refused],
  ["IXFR", query("z.test", "IXFR"), refused],
  ["an update", query("z.test", "SOA", { flags: 5 << 11 }), { rcode: "NOTIMP", opcode: "UPDATE" }],
  ["no question", encode({ id: 7 }), { rcode: "FORMERR" }],
  [
    "two OPT records",
    query("z.test", "A", { additionals: [option(512), option(512)] }),
    { rcode: "FORMERR" },
  ],
  [
    "EDNS version 1",
    query("z.test", "NS", { additionals: [option(512, 1)] }),
    { answers: [], additionals: [{ extendedRcode: 1, ednsVersion: 0 }] },
  ],
])("answers %s", async (_, bytes, expected) => {
  const { tcp, udp } = await start();
  for (const ask of [udp, tcp])
    expect(decode(await ask(bytes))).toMatchObject({ id: 7, flag_ra: false, ...expected });
});

test.each([
  [undefined, 512],
  [1, 512],
  [900, 900],
  [65_535, 1232],
])("an EDNS size of %s truncates at %i bytes", async (offered, bytesMax) => {
  const { tcp, udp } = await start();
  const additionals = offered === undefined ? [] : [option(offered)];
  const bytes = query("web.z.test", "A", { additionals });
  const response = await udp(bytes);
  expect(Math.floor((bytesMax - response.length) / 16)).toBe(0);
  expect(decode(response)).toMatchObject({
    flag_tc: true,
    additionals: { length: additionals.length },
  });
  expect(decode(await tcp(bytes))).toMatchObject({ flag_tc: false, answers: { length: 100 } });
});

test("every damaged query gets one well-formed response, and nothing else gets any", async () => {
  const { send, tcp, udp } = await start();
  const valid = query("_80._tcp.web.z.test", "SRV", { additionals: [option(4096)] });
  const damaged = fc
    .array(fc.tuple(fc.nat(valid.length - 1), fc.nat(255)), { maxLength: 4 })
    .map((edits) =>
      edits.reduce((bytes, [at, value]) => bytes.fill(value, at, at + 1), Buffer.from(valid)),
    );
  const cut = fc.tuple(damaged, fc.nat(valid.length)).map(([bytes, end]) => bytes.subarray(0, end));
  const noise = fc.uint8Array({ maxLength: 1400, size: "max" }).map((bytes) => Buffer.from(bytes));
  const property = fc.property(fc.oneof(damaged, damaged, cut, noise), async (bytes) => {
    if (bytes.length < 12 || bytes.readUInt8(2) >= 0x80) {
      send(bytes);
      expect(decode(await udp(valid))).toMatchObject({ id: 7, rcode: "NOERROR" });
      expect(await tcp(bytes)).toHaveLength(0);
      return;
    }
    for (const response of [await udp(bytes), await tcp(bytes)]) {
      expect(decode(response)).toMatchObject({ id: bytes.readUInt16BE(), type: "response" });
      const end = response.readUInt16BE(4) === 0 ? 12 : bytes.indexOf(0, 12) + 5;
      expect(response.subarray(12, end)).toEqual(bytes.subarray(12, end));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test("limits TCP connections, and leaves nothing behind when it closes", async () => {
  const { clock, close, port, udp } = await start();
  const sockets = Array.from({ length: connectionsMax }, () => connect(port, host));
  for (const socket of sockets) socket.write(withLength(query("z.test")));
  await Promise.all(sockets.map((socket) => once(socket, "data")));
  expect(await buffer(connect(port, host))).toHaveLength(0);
  expect(decode(await udp(query("z.test"))).flag_aa).toBe(true);
  close();
  await Promise.all(sockets.map((socket) => once(socket, "close")));
  expect(clock.nextTimer()).toBeUndefined();
  await start(port);
});

test("reports a port that is in use for either protocol, and releases the other", async () => {
  const { close, port } = await start();
  const error = { code: "address-in-use", message: expect.stringContaining("--listen-dns") };
  await expect(start(port)).rejects.toMatchObject(error);
  close();
  const other = createSocket("udp4");
  await once(other.bind(port, host), "listening");
  await expect(start(port)).rejects.toMatchObject(error);
  await once(other.close(), "close");
  await start(port);
});
