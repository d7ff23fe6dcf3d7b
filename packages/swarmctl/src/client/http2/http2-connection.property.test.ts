import * as fc from "fast-check";
import { expect, test } from "vitest";
import { FrameServer } from "../../testing/frame-server.ts";
import { flags, frameTypes, writeFrame } from "./frames.ts";
import { encodeHeaders } from "./headers.ts";
import { Http2Error } from "./http2-error.ts";

const seed = 7541;
const { endHeaders, endStream, padded } = flags;

interface Answer {
  readonly text: string;
  readonly headers: readonly (readonly [string, string])[];
  readonly trailers: readonly (readonly [string, string])[];
  readonly error: unknown;
}

/** What a call gets of a server that sends these bytes in these pieces, and hangs up. */
async function answerOf(pieces: readonly Uint8Array[]): Promise<Answer> {
  const server = new FrameServer();
  const stream = server.connection.request({ ":path": "/a" });
  void stream.write(Buffer.from("question"), true);
  for (const piece of pieces) server.write(piece);
  server.end();
  let text = "";
  let error: unknown;
  try {
    for (let part = await stream.read(); part !== undefined; part = await stream.read()) {
      text += part.toString("hex");
    }
  } catch (thrown) {
    error = thrown;
  }
  return { text, headers: [...stream.headers], trailers: [...(stream.trailers ?? [])], error };
}

const status = encodeHeaders({ ":status": "200", "content-type": "application/grpc" });
const frames = [
  writeFrame(frameTypes.settings, 0, 0, Buffer.alloc(0)),
  writeFrame(frameTypes.headers, 0, 1, status.subarray(0, 5)),
  writeFrame(frameTypes.continuation, endHeaders, 1, status.subarray(5)),
  writeFrame(frameTypes.data, padded, 1, Buffer.from("\x02one\0\0")),
  writeFrame(frameTypes.ping, 0, 0, Buffer.alloc(8)),
  writeFrame(frameTypes.data, 0, 1, Buffer.from("two")),
  writeFrame(frameTypes.headers, endHeaders | endStream, 1, encodeHeaders({ "grpc-status": "0" })),
];
const conversation = Buffer.concat(frames);

test("a response is the same however its bytes are split", async () => {
  const whole = await answerOf([conversation]);
  expect(whole).toMatchObject({ text: Buffer.from("onetwo").toString("hex"), error: undefined });
  const cuts = fc.array(fc.nat(conversation.length), { maxLength: 40 });
  await fc.assert(
    fc.property(cuts, async (unsorted) => {
      const ends = [...unsorted, conversation.length].sort((left, right) => left - right);
      const pieces = ends.map((end, index) => conversation.subarray(ends[index - 1] ?? 0, end));
      expect(await answerOf(pieces)).toEqual(whole);
    }),
    { seed, numRuns: 200 },
  );
});

test("whatever a server sends, a call ends with a response or an error", async () => {
  const payload = fc.oneof(fc.uint8Array({ maxLength: 20 }), fc.constantFrom(status));
  const anyFrame = fc
    .tuple(fc.nat(10), fc.nat(0x2f), fc.constantFrom(0, 1, 1, 2, 3), payload)
    .map((parts) => writeFrame(...parts));
  const piece = fc.oneof(anyFrame, fc.constantFrom(...frames), fc.uint8Array({ maxLength: 30 }));
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 12 }), fc.boolean(), async (pieces, isRude) => {
      const { error } = await answerOf(isRude ? pieces : [...frames.slice(0, 1), ...pieces]);
      if (error !== undefined) expect(error).toBeInstanceOf(Http2Error);
    }),
    { seed, numRuns: 2000 },
  );
});
