import { getCodec } from "@swarmkit/proto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeFrames, encodeFrame } from "./frames.ts";
import { toRecords } from "./records.ts";
import { searchLog } from "./search-log.ts";

const options = { seed: 65, numRuns: 300 };
const source = getCodec("LogSource").create({ taskId: "t", serviceName: "web" });
const epoch = 1_800_000_000;
const partLength = 16_384;

/** Includes what JSON escapes, and what occurs in every record. */
const unit = fc.constantFrom(...'aAnu.*éÉ😀"\\<&\t\r\u0000\u2028', "stdout", "u003c", '"time":"');
const text = fc.string({ unit, maxLength: 6 });
const line = fc.record({
  text,
  // Puts the text across the boundary at which the engine splits the line.
  padding: fc.oneof(
    { weight: 9, arbitrary: fc.constant(0) },
    fc.constantFrom(partLength - 1, partLength - 2),
  ),
  stream: fc.constantFrom("stdout", "stderr"),
  ms: fc.nat(16).map((quarters) => quarters * 250),
});
const limit = fc.option(
  fc.nat(16).map((quarters) => quarters * 250),
  { nil: undefined },
);
const query = fc.record({
  text: fc.string({ unit, maxLength: 2 }),
  ignoreCase: fc.boolean(),
  since: limit,
  until: limit,
  last: fc.option(fc.nat(4), { nil: undefined }),
});
const toTime = (ms) =>
  ms === undefined
    ? undefined
    : { seconds: epoch + Math.floor(ms / 1000), nanos: (ms % 1000) * 1e6 };

function writeAsEngine({ whole, stream, ms }) {
  const time = new Date(epoch * 1000 + ms).toISOString().replace(/\.?0*Z$/, "Z");
  return whole.match(/.{1,16384}/gsu).map((log) => {
    const record = JSON.stringify({ log, stream, time });
    return `${record.replace(/[<>&\u2028]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`)}\n`;
  });
}

async function* inChunks(bytes, size) {
  for (let start = 0; start < bytes.length; start += size)
    yield bytes.subarray(start, start + size);
}

async function search(records, request = {}) {
  const responses = await Array.fromAsync(
    searchLog(source, records, getCodec("SearchLogsRequest").create(request)),
  );
  return {
    messages: responses.flatMap(({ messages }) => messages),
    gaps: responses.flatMap(({ gap }) => gap ?? []),
  };
}

test("a search finds exactly the lines that a filter on the plain text finds", async () => {
  let foundCount = 0;
  const sizes = fc.constantFrom(61, 5000, 200_000);
  const property = fc.property(
    fc.array(line, { maxLength: 40, size: "max" }),
    query,
    sizes,
    async (lines, wanted, size) => {
      const log = lines.map((one) => ({
        ...one,
        whole: `${"-".repeat(one.padding)}${one.text}\n`,
      }));
      const fold = (words) => (wanted.ignoreCase ? words.toLowerCase() : words);
      const matching = log
        .filter(({ ms }) => ms >= (wanted.since ?? 0) && ms <= (wanted.until ?? Infinity))
        .filter(({ whole }) => fold(whole).includes(fold(wanted.text)));
      const expected = matching.slice(Math.max(0, matching.length - (wanted.last ?? Infinity)));
      const { gaps, messages } = await search(
        inChunks(Buffer.from(log.flatMap(writeAsEngine).join("")), size),
        {
          text: wanted.text,
          ignoreCase: wanted.ignoreCase,
          since: toTime(wanted.since),
          until: toTime(wanted.until),
          tail: -1 - (wanted.last ?? -1),
        },
      );
      expect(gaps).toEqual([]);
      expect(
        messages.map(({ data, stream, timestamp }) => [String(data), stream, timestamp]),
      ).toEqual(
        expected.map(({ ms, stream, whole }) => [
          whole,
          `LOG_STREAM_${stream.toUpperCase()}`,
          toTime(ms),
        ]),
      );
      foundCount += expected.length;
    },
  );
  await fc.assert(property, options);
  expect(foundCount).toBeGreaterThan(100);
});

test("color codes neither hide nor produce a match, unless the text has one", async () => {
  const code = fc.constantFrom("", "\u001b[31m", "\u001b[m\u001b[K", "\u001b[38:5:1m");
  const codes = fc.array(code, { minLength: 16, maxLength: 16 });
  const padding = fc.constantFrom(0, partLength - 3);
  const property = fc.property(codes, padding, async (between, length) => {
    const colored = [...'ERROR: "payment"'].map((it, index) => it + between[index]).join("");
    const whole = `${"-".repeat(length)}\u001b[1m${colored}\n`;
    const bytes = Buffer.from(writeAsEngine({ whole, stream: "stdout", ms: 1 }).join(""));
    const find = async (text) =>
      (await search([bytes], { text })).messages.map(({ data }) => String(data));
    expect(await find('ERROR: "payment"')).toEqual([whole]);
    expect(await find("1m")).toEqual([]);
    expect(await find("\u001b[1mE")).toEqual([whole]);
  });
  await fc.assert(property, { ...options, numRuns: 30 });
});

test("each stream's bytes survive the conversion to records, wherever its lines are split", async () => {
  const streams = ["LOG_STREAM_STDOUT", "LOG_STREAM_STDERR"];
  const entry = fc.record({
    data: fc
      .tuple(fc.uint8Array({ minLength: 1 }), fc.constantFrom([], [10]))
      .map(([bytes, end]) => Buffer.from([...bytes, ...end])),
    stream: fc.constantFrom(...streams),
    attrs: fc.constant([{ key: "time", value: "never" }]),
    timestamp: fc.constant(toTime(1)),
  });
  const property = fc.property(fc.array(fc.array(entry)), async (batches) => {
    const { messages } = await search(toRecords(batches), { since: toTime(1), until: toTime(1) });
    const join = (all) =>
      streams.map((name) =>
        Buffer.concat(all.filter(({ stream }) => stream === name).map(({ data }) => data)).toString(
          "hex",
        ),
      );
    expect(join(messages)).toEqual(join(batches.flat()));
    for (const { attrs } of messages) expect(attrs).toEqual([{ key: "time", value: "never" }]);
  });
  await fc.assert(property, options);
});

test("a damaged record is reported, and hides no other line", async () => {
  const [good] = writeAsEngine({ whole: "good\n", stream: "stdout", ms: 1 });
  const damage = fc.oneof(
    fc.uint8Array(),
    fc.json(),
    fc.nat(good.length - 2).map((end) => good.slice(0, end)),
  );
  const property = fc.property(damage, async (bad) => {
    const bytes = Buffer.concat([good, bad, "\n", good].map((part) => Buffer.from(part)));
    const { gaps, messages } = await search(inChunks(bytes, 50));
    expect(messages.map(({ data }) => String(data))).toEqual(["good\n", "good\n"]);
    expect(gaps).toMatchObject([{ reason: "skipped damaged lines in the log of task web.t" }]);
  });
  await fc.assert(property, options);
});

test("frames arrive whole in chunks of any size, and a truncated one is an error", async () => {
  const response = getCodec("SearchLogsResponse").create({ source });
  const frame = encodeFrame(response);
  for (let size = 1; size < frame.length; size++) {
    const twice = decodeFrames(inChunks(Buffer.concat([frame, frame]), size));
    expect(await Array.fromAsync(twice)).toEqual([response, response]);
    await expect(Array.fromAsync(decodeFrames([frame.subarray(0, size)]))).rejects.toThrow(
      "truncated",
    );
  }
});
