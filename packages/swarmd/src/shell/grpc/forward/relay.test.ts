import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import type { RawCall } from "../client/raw-call.ts";
import { createRelay } from "./relay.ts";

const message = Buffer.alloc(600);

function aCall(): { readonly raw: RawCall; readonly told: string[] } {
  const told: string[] = [];
  const tell = (what: string) => () => void told.push(what);
  const raw = { end: tell("end"), pause: tell("pause"), resume: tell("resume") };
  return { raw: raw as unknown as RawCall, told };
}

function aRelay(output: PassThrough) {
  const progress = { hasTaken: false, hasSent: false };
  return createRelay({ request: message, requests: undefined, output, progress });
}

test("a slow caller applies backpressure to the leader until it has caught up", async () => {
  const output = new PassThrough({ highWaterMark: 1000 });
  const relay = aRelay(output);
  const { raw, told } = aCall();
  await relay.feed(raw);
  for (let count = 0; count < 20; count += 1) relay.onMessage(message);
  expect(told).toEqual(["end", "pause"]);
  expect(output.listenerCount("drain")).toBe(1);
  const drained = new Promise((resolve) => output.once("drain", resolve));
  output.resume();
  await drained;
  expect(told).toEqual(["end", "pause", "resume"]);
});

test("failed attempts leak nothing on the caller's stream", async () => {
  const output = new PassThrough();
  const before = output.listenerCount("drain");
  for (let count = 0; count < 20; count += 1) await aRelay(output).feed(aCall().raw);
  expect(output.listenerCount("drain")).toBe(before);
});
