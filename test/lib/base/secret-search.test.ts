import { expect, test } from "vitest";
import { findSecrets } from "./secret-search.ts";

const value = Buffer.from("a secret of some length");
const secret = { name: "it", value };

const forms: Readonly<Record<string, Buffer>> = {
  "as it is": value,
  "in hexadecimal": Buffer.from(value.toString("hex")),
  "in base64": inBase64(""),
  "in base64 after a byte": inBase64("x"),
  "in base64 after two bytes": inBase64("xy"),
  "in base64 over several lines": Buffer.from(inBase64("x").toString().replace(/.{7}/g, "$&\n")),
};

test.each(Object.entries(forms))("a secret is found %s", (_name, form) => {
  const content = Buffer.concat([Buffer.from("before "), form, Buffer.from(" after")]);
  expect(findSecrets([secret], [{ name: "there", content }])).toEqual(["it in there"]);
  expect(findSecrets([secret], [{ name: "there", content: content.subarray(20) }])).toEqual([]);
});

function inBase64(before: string): Buffer {
  return Buffer.from(
    Buffer.concat([Buffer.from(before), value, Buffer.from("ab")]).toString("base64"),
  );
}
