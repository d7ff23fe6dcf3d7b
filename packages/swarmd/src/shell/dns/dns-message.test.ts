import { decode, encode, type OptAnswer, type Packet } from "dns-packet";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  isFailure,
  isResponse,
  isTruncated,
  readQuery,
  writeAnswer,
  writeError,
} from "./dns-message.ts";

const name = "tasks.Web";
const query: Packet = { type: "query", id: 7, questions: [{ type: "A", name }] };
const records = Array.from({ length: 60 }, (_, index) => ({
  type: "A" as const,
  name,
  ttl: 1,
  data: `10.0.1.${index}`,
}));

test("a large UDP response has the 30 records that fit, and is marked as truncated", () => {
  const response = writeAnswer(query, records, "udp");
  expect(response.length).toBeLessThanOrEqual(512);
  expect(isTruncated(response)).toBe(true);
  expect(decode(response).answers).toHaveLength(30);
});

test.each<[string, Packet, "udp" | "tcp"]>([
  ["TCP", query, "tcp"],
  [
    "EDNS",
    { ...query, additionals: [{ type: "OPT", name: ".", udpPayloadSize: 1232 } as OptAnswer] },
    "udp",
  ],
])("with %s it is complete", (_, asked, transport) => {
  const response = decode(writeAnswer(asked, records, transport));
  expect(response).toMatchObject({ id: 7, flag_tc: false });
  expect(response.answers).toHaveLength(records.length);
  expect(response.answers).toEqual(
    expect.arrayContaining(records.map((own) => expect.objectContaining(own))),
  );
});

test("SERVFAIL and REFUSED are failures, and NXDOMAIN is an answer", () => {
  expect([2, 5, 3, 0].map((code) => isFailure(writeError(query, code)))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test("a damaged query is ignored or gets a response", async () => {
  const valid = encode(query);
  const changes = fc.array(fc.tuple(fc.nat(valid.length - 1), fc.nat(255)), { maxLength: 4 });
  await fc.assert(
    fc.property(changes, fc.nat(valid.length + 20), (bytes, length) => {
      const damaged = Buffer.from(valid);
      for (const [offset, value] of bytes) damaged[offset] = value;
      const read = readQuery(damaged.subarray(0, length));
      if (read !== undefined) expect(isResponse(writeAnswer(read, records, "udp"))).toBe(true);
    }),
    { seed: 1, numRuns: 1000 },
  );
});
