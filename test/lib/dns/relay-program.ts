// Sends each input line to 127.0.0.11 as an A query, from a single UDP socket and without retries. Prints `NUMBER
// RESULT` for each response: the line number, followed by an address or the response code.
import { createSocket } from "node:dgram";
import { createInterface } from "node:readline";

const socket = createSocket("udp4", (response) => {
  const hasAnswer = response.readUInt16BE(6) > 0;
  const result = hasAnswer
    ? response.subarray(-4).join(".")
    : `rcode ${response.readUInt8(3) & 15}`;
  process.stdout.write(`${response.readUInt16BE(0)} ${result}\n`);
});
let number = 0;
for await (const name of createInterface({ input: process.stdin })) {
  number += 1;
  const header = [number >> 8, number & 0xff, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
  const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
  socket.send(Buffer.from([...header, ...labels, 0, 0, 1, 0, 1]), 53, "127.0.0.11");
}
socket.close();
