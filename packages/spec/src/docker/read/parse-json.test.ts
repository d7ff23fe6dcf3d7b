import { expect, test } from "vitest";
import { parseJson } from "./parse-json.ts";

test("integers keep all digits, and are distinguished from floats", () => {
  expect(parseJson(' {"a": 18446744073709551615, "b": [-1, 1.5, 2e3, 1.0]} ')).toEqual({
    ok: true,
    value: { a: 18446744073709551615n, b: [-1n, 1.5, 2000, 1] },
  });
  expect(parseJson("123456789012345678901234567890")).toEqual({
    ok: true,
    value: 1.2345678901234568e29,
  });
});

test("escapes are decoded, and lone surrogates are replaced", () => {
  const text = String.raw`"\"\\\/\b\f\n\r\tä\u00e4\ud83d\ude00\ud83d!"`;
  expect(parseJson(text)).toEqual({ ok: true, value: '"\\/\b\f\n\r\tää😀\ufffd!' });
});

test("__proto__ and constructor are ordinary keys", () => {
  const result = parseJson('{"__proto__": {"a": 1}, "constructor": 2}');
  expect(result.ok && Object.entries(result.value ?? {})).toEqual([
    ["__proto__", expect.objectContaining({ a: 1n })],
    ["constructor", 2n],
  ]);
});

test("an empty body is treated as no value", () => {
  expect(parseJson("")).toEqual({ ok: true, value: null });
  expect(parseJson("{} }")).toEqual({ ok: true, value: {} });
});

test.each([
  [" \n", "invalid JSON: got EOF while reading request body"],
  ["{} {}", "unexpected content after JSON"],
  ["1 x", "unexpected content after JSON"],
  ['{"a"', "invalid JSON: unexpected EOF"],
  ['"a', "invalid JSON: unexpected EOF"],
  ["x", "invalid JSON: invalid character 'x' looking for beginning of value"],
  ["[1,]", "invalid JSON: invalid character ']' looking for beginning of value"],
  ["[1 2]", "invalid JSON: invalid character '2' after array element"],
  ["{a:1}", "invalid JSON: invalid character 'a' looking for beginning of object key string"],
  ['{"a" 1}', "invalid JSON: invalid character '1' after object key"],
  ['{"a":1 "b"', `invalid JSON: invalid character '"' after object key:value pair`],
  ["{'a':1}", "invalid JSON: invalid character '\\'' looking for beginning of object key string"],
  ["trux", "invalid JSON: invalid character 'x' in literal true (expecting 'e')"],
  ["-x", "invalid JSON: invalid character 'x' in numeric literal"],
  ["1.x", "invalid JSON: invalid character 'x' after decimal point in numeric literal"],
  ["1ex", "invalid JSON: invalid character 'x' in exponent of numeric literal"],
  ['"\\x"', "invalid JSON: invalid character 'x' in string escape code"],
  ['"\\u12x4"', "invalid JSON: invalid character 'x' in \\u hexadecimal character escape"],
  ['"a\nb"', "invalid JSON: invalid character '\\n' in string literal"],
  ["[".repeat(100_000), "invalid JSON: exceeded max depth"],
])("%j is refused", (text, message) => {
  expect(parseJson(text)).toEqual({ ok: false, message });
});
