import { HpackError } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { encodeHeaders, HeaderDecoder } from "./headers.ts";

function decodeAll(...blocks: readonly string[]): readonly Record<string, string>[] {
  const decoder = new HeaderDecoder();
  return blocks.map((block) => Object.fromEntries(decoder.decode(Buffer.from(block, "hex"))));
}

test.each([126, 127, 200])("headers of %i bytes round-trip", (length) => {
  const headers = { ":path": "/a", "user-agent": "x".repeat(length), empty: "" };
  expect(decodeAll(encodeHeaders(headers).toString("hex"))).toEqual([headers]);
});

test("the RFC's example responses are decoded, with dynamic table eviction", () => {
  // RFC 7541 C.6: three answers with Huffman's code, where the table holds 256 bytes.
  const size = "3fe101";
  const first = `${size}488264025885aec3771a4b6196d07abe941054d444a8200595040b8166e082a62d1bff6e919d29ad171863c78f0b97c8e9ae82ae43d3`;
  const third = `88c16196d07abe941054d444a8200595040b8166e084a62d1bffc05a839bd9ab77ad94e7821dd7f2e6c7b335dfdfcd5b3960d5af27087f3672c1ab270fb5291f9587316065c003ed4ee5b1063d5007`;
  const common = {
    "cache-control": "private",
    date: "Mon, 21 Oct 2013 20:13:21 GMT",
    location: "https://www.example.com",
  };
  expect(decodeAll(first, "4883640effc1c0bf", third)).toEqual([
    { ...common, ":status": "302" },
    { ...common, ":status": "307" },
    {
      ...common,
      ":status": "200",
      "content-encoding": "gzip",
      date: "Mon, 21 Oct 2013 20:13:22 GMT",
      "set-cookie": "foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1",
    },
  ]);
});

test.each([
  ["refers to nothing", "c0"],
  ["refers to the header 0", "80"],
  ["wants more to be remembered than agreed", "3fe21f"],
  ["makes much of little", `40016b${"7f8117"}${"78".repeat(3094)}${"be".repeat(30)}`],
])("a block that %s is refused", (_, block) => {
  expect(() => decodeAll(block)).toThrow(HpackError);
});
