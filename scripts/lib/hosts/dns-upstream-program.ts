// Mock upstream DNS servers on UDP and TCP port 53. Prints a line once they are listening.
// Usage: dns-upstream-program.ts ADDRESS[=refuse] ...
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

const headerBytes = 12;
const udpBytesMax = 512;
const typeA = 1;
const ttlSeconds = 300;
const [noError, nameError, refused] = [0, 3, 5];
const authoritativeResponse = 0x8580;
const truncated = 0x0200;

/** Undefined for a name that does not exist. */
function findAddresses(name: string, server: string): readonly string[] | undefined {
  switch (name) {
    // Lets the client see which server responded.
    case "server.example.test":
      return [server];
    case "large.example.test":
      return Array.from({ length: 40 }, (_, index) => `203.0.113.${index + 101}`);
    case "intranet":
    case "wiki.corp.test":
      return ["203.0.113.1"];
    // Also a service name. The service must take precedence.
    case "web":
      return ["203.0.113.2"];
    default:
      return undefined;
  }
}

function respond(query: Buffer, server: string, isRefusing: boolean, isTcp: boolean): Buffer {
  const labels: string[] = [];
  let offset = headerBytes;
  for (let length = query.readUInt8(offset); length > 0; length = query.readUInt8(offset)) {
    labels.push(query.toString("latin1", offset + 1, offset + 1 + length));
    offset += 1 + length;
  }
  const questionEnd = offset + 5;
  const addresses = isRefusing ? undefined : findAddresses(labels.join(".").toLowerCase(), server);
  const records = query.readUInt16BE(offset + 1) === typeA ? (addresses ?? []).map(toRecord) : [];
  // The only additional record that clients send is the EDNS record, whose class field holds the buffer size.
  const udpBytes = query.readUInt16BE(10) > 0 ? query.readUInt16BE(questionEnd + 3) : udpBytesMax;
  const fitting = isTcp ? records : records.slice(0, Math.floor((udpBytes - questionEnd) / 16));
  const status = isRefusing ? refused : addresses === undefined ? nameError : noError;
  const response = Buffer.concat([query.subarray(0, questionEnd), ...fitting]);
  const flags = authoritativeResponse | (fitting.length < records.length ? truncated : 0);
  response.writeUInt16BE(flags | status, 2);
  response.writeUInt16BE(fitting.length, 6);
  response.writeUInt32BE(0, 8);
  return response;
}

function toRecord(address: string): Buffer {
  const record = Buffer.from([0xc0, headerBytes, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4]);
  record.writeUInt32BE(ttlSeconds, 6);
  return Buffer.concat([record, Buffer.from(address.split(".").map(Number))]);
}

async function serve(address: string, isRefusing: boolean): Promise<void> {
  const udp = createSocket({ type: "udp4", recvBufferSize: 1024 ** 2 }, (query, client) => {
    udp.send(respond(query, address, isRefusing, false), client.port, client.address);
  });
  const tcp = createServer((connection) => {
    let received = Buffer.alloc(0);
    connection.on("error", () => connection.destroy());
    connection.on("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      while (received.length >= 2 && received.length >= 2 + received.readUInt16BE(0)) {
        const end = 2 + received.readUInt16BE(0);
        const response = respond(received.subarray(2, end), address, isRefusing, true);
        const length = Buffer.from([response.length >> 8, response.length & 0xff]);
        connection.write(Buffer.concat([length, response]));
        received = received.subarray(end);
      }
    });
  });
  const listening = [udp.bind(53, address), tcp.listen(53, address)];
  await Promise.all(listening.map((server) => once(server, "listening")));
}

for (const word of process.argv.slice(2)) {
  const [address = "", mode] = word.split("=");
  await serve(address, mode === "refuse");
}
process.stdout.write("listening\n");
