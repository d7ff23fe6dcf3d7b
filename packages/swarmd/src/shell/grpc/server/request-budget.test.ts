import { encodeFrame } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { MessageMeter } from "./request-budget.ts";

test.each([1, 3, 7, 1000])(
  "buffered message bytes are tracked across chunks of %i bytes",
  (chunkBytes) => {
    const meter = new MessageMeter();
    const held: number[] = [];
    const messages = [10, 0, 300].map((length) => encodeFrame(new Uint8Array(length)));
    for (const message of messages) {
      for (let at = 0; at < message.length; at += chunkBytes) {
        meter.push(message.subarray(at, at + chunkBytes));
      }
      held.push(meter.heldBytes);
    }
    expect(held).toEqual([10, 0, 300]);
    // The next one begins: what came before has been taken.
    meter.push(Buffer.of(0));
    expect(meter.heldBytes).toBe(0);
  },
);
