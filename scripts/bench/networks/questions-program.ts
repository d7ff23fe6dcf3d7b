// Sends DNS queries as fast as the server responds. Usage: `questions-program.ts OWN_ADDRESS SERVER MS NAME`
import { createSocket } from "node:dgram";

/** The number of queries in flight. */
const waitingMax = 32;

const [own = "", server = "", duration = "0", name = ""] = process.argv.slice(2);
const question = Buffer.concat([
  // The header: query ID, the "recursion desired" flag, and one question.
  Buffer.from([0, 0, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]),
  ...name.split(".").map((label) => Buffer.from([label.length, ...Buffer.from(label)])),
  Buffer.from([0, 0, 1, 0, 1]),
]);
const answersAt = 6;

let count = 0;
const socket = createSocket("udp4");
let id = 0;
const ask = (): void => {
  // A forwarder may treat queries with the same ID as retransmissions.
  const query = Buffer.from(question);
  id = (id + 1) & 0xffff;
  query.writeUInt16BE(id);
  socket.send(query, 53, server);
};
socket.on("message", (answer) => {
  if (answer.readUInt16BE(answersAt) === 0) throw new Error(`${server} cannot resolve ${name}`);
  count += 1;
  ask();
});
socket.bind(0, own, () => {
  const startMs = performance.now();
  for (let number = 0; number < waitingMax; number += 1) ask();
  setTimeout(() => {
    const rate = count / ((performance.now() - startMs) / 1000);
    process.stdout.write(`${rate}\n`, () => process.exit(0));
  }, Number(duration));
});
