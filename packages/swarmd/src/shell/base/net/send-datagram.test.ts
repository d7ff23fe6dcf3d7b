import { createSocket } from "node:dgram";
import { expect, onTestFinished, test } from "vitest";
import { sendDatagram } from "./send-datagram.ts";

test("a reply to source port 0 is dropped", () => {
  const socket = createSocket("udp4");
  onTestFinished(() => void socket.close());
  expect(sendDatagram(socket, Buffer.of(1), 0, "127.0.0.1")).toBe(false);
});
