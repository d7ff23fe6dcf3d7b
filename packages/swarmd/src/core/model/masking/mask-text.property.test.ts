import * as fc from "fast-check";
import { expect, test } from "vitest";
import { maskLiterals, maskText } from "./mask-text.ts";

const runs = { numRuns: 100 };

/** Values contain letters and digits and the surrounding text does not, so any that is left is a leak. */
const leaked = (text: string): string => text.replace(/[^\p{L}\p{N}]/gu, "");
const frame = fc.string({ unit: fc.constantFrom(..." \n()[]<>:;,"), minLength: 1, maxLength: 9 });
const letter = fc.constantFrom(..."abfnuxUZ0179äà密𝒳");
const anyCharacter = fc.oneof(letter, fc.constantFrom(..."\n\t\0 '\"\\$%&+/=#"));
const edge = fc.string({ unit: letter, minLength: 3, maxLength: 3 });
const value = fc
  .tuple(edge, fc.string({ unit: anyCharacter, maxLength: 40 }), edge)
  .map((parts) => parts.join(""));

const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
const escapeBytes = (text: string, write: (byte: number) => string) =>
  [...Buffer.from(text)].map(write).join("");
const encodings: Record<string, (text: string) => string> = {
  plain: (text) => text,
  JSON: (text) => JSON.stringify(text),
  "JSON in JSON": (text) => JSON.stringify(JSON.stringify(text)),
  "ASCII JSON": (text) => JSON.stringify(text).replace(/[^ -~]/g, escapeUnit),
  "Go %q": (text) =>
    JSON.stringify(text).replace(/\\\\|\\u00/g, (found) => (found === "\\\\" ? found : "\\x")),
  "bash -x": (text) => `'${text.replaceAll("'", "'\\''")}'`,
  "ash -x": (text) => `'${text.replace(/'+/g, `'"$&"'`)}'`,
  octal: (text) => escapeBytes(text, (byte) => `\\${byte.toString(8).padStart(3, "0")}`),
  "unquoted echo": (text) => text.replace(/\s+/g, " "),
  URL: (text) => encodeURIComponent(text),
  form: (text) => new URLSearchParams({ "": text }).toString(),
  base64: (text) => Buffer.from(text).toString("base64"),
  base64url: (text) => Buffer.from(text).toString("base64url"),
  "wrapped base64": (text) => Buffer.from(text).toString("base64").replace(/.{10}/g, "$&\n"),
  hexadecimal: (text) => Buffer.from(text).toString("hex"),
};
const encoding = fc.constantFrom(...Object.keys(encodings));
const rulesFor = (values: readonly string[], isSecret: boolean) =>
  isSecret
    ? { secrets: values.map((text) => Buffer.from(`${text}\n`)) }
    : { secrets: [], variables: values.map((text) => `A=${text}`) };

test("nothing is left of a value in any encoding, and the text around it stays", async () => {
  const input = fc.tuple(value, encoding, fc.boolean(), frame, frame);
  await fc.assert(
    fc.property(input, ([text, name, isSecret, before, after]) => {
      const encoded = encodings[name]?.(text);
      const masked = maskText(`${before}${encoded}|${after}`, rulesFor([text], isSecret));
      expect(leaked(masked)).toBe("");
      expect(masked.startsWith(before) && masked.endsWith(`|${after}`)).toBe(true);
    }),
    { numRuns: 300 },
  );
});

test("base64 is masked wherever the value starts in the encoded data", async () => {
  await fc.assert(
    fc.property(value, fc.nat(5), (text, offset) => {
      const encoded = Buffer.from(`${"\0".repeat(offset)}${text}`).toString("base64");
      expect(maskText(encoded, rulesFor([text], true))).toMatch(/^A*\*\*\*=*$/);
    }),
    runs,
  );
});

test("a value is masked directly after and before another, whatever their encodings", async () => {
  const hex = (separator: string) => (text: string) =>
    Buffer.from(text).toString("hex").replace(/..\B/g, `$&${separator}`);
  const encode = fc.constantFrom(
    (text: string) => Buffer.from(text).toString("base64url"),
    (text: string) => Buffer.from(text).toString("base64"),
    ...["", " ", ":"].map(hex),
  );
  const values = fc.array(fc.tuple(value, encode), { minLength: 2, maxLength: 3 });
  await fc.assert(
    fc.property(values, fc.constantFrom("", "\n", " "), (all, separator) => {
      const text = all.map(([one, toText]) => toText(one)).join(separator);
      const rules = { secrets: all.map(([one]) => Buffer.from(one)) };
      expect(leaked(maskText(text, rules))).toBe("");
    }),
    { numRuns: 300 },
  );
});

test("at most two bytes are left of a value that was truncated anywhere", async () => {
  await fc.assert(
    fc.property(value, fc.nat(), fc.boolean(), (text, position, isSecret) => {
      const bytes = Buffer.from(text);
      const start = bytes.subarray(0, position % bytes.length).toString();
      const masked = maskText(`> ${start}...`, rulesFor([text], isSecret));
      expect(Buffer.byteLength(leaked(masked))).toBeLessThanOrEqual(2);
    }),
    runs,
  );
});

test("values that overlap or contain each other are masked completely, in any order", async () => {
  const masker = fc.constantFrom(maskText, maskLiterals);
  await fc.assert(
    fc.property(value, value, value, masker, fc.boolean(), (a, b, c, mask, isSecret) => {
      for (const values of [
        [a + b, b + c, b],
        [b, b + c, a + b],
      ]) {
        expect(mask(`<${a}${b}${c}>`, rulesFor(values, isSecret))).toBe("<***>");
      }
    }),
    { numRuns: 50 },
  );
});

test("each line of a value is masked on its own", async () => {
  const lines = fc.array(fc.string({ unit: letter, minLength: 6 }), { minLength: 2 });
  const input = fc.tuple(lines, fc.constantFrom("\n", "\r\n", "\n  "), fc.boolean());
  await fc.assert(
    fc.property(input, fc.constantFrom(maskText, maskLiterals), ([all, end, isSecret], mask) => {
      expect(mask(`<${all.at(-1)}>`, rulesFor([all.join(end)], isSecret))).toBe("<***>");
    }),
    runs,
  );
});

test("a secret that is not UTF-8 is masked after a decoder has replaced its invalid bytes", async () => {
  await fc.assert(
    fc.property(edge, fc.uint8Array({ maxLength: 40 }), edge, (start, middle, end) => {
      const secret = Buffer.concat([Buffer.from(start), middle, Buffer.from(end)]);
      for (const form of ["utf8", "base64", "hex"] as const) {
        expect(leaked(maskText(secret.toString(form), { secrets: [secret] }))).toBe("");
      }
    }),
    runs,
  );
});

test("any text without the value is returned unchanged", async () => {
  const rules = { secrets: [Buffer.from("Qk7#pW2~zR9^")], variables: ["A=Jv4!mT8@xL3&"] };
  const piece = fc.oneof(value, fc.constantFrom("\\u", "\\ud800", "\\U00ffffff", "\ud800", "..."));
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      expect(maskText(pieces.join(""), rules)).toBe(pieces.join(""));
    }),
    runs,
  );
});
