import { expect, test } from "vitest";
import { readVersion, splitVersion } from "./versions.ts";

test.each([
  ["/v1.51/_ping", "1.51", "/_ping"],
  ["/_ping", undefined, "/_ping"],
  ["/v1.24/services/v1.30/json", "1.24", "/services/v1.30/json"],
  ["/volumes", undefined, "/volumes"],
  ["/v1.51", undefined, "/v1.51"],
  ["/v/info", undefined, "/v/info"],
])("%s is version %s of %s", (path, version, rest) => {
  expect(splitVersion(path)).toEqual({ version, path: rest });
});

test.each([
  [undefined, 51],
  ["1.24", 24],
  ["1.52", 52],
  ["1.41.2", 41],
])("%s is accepted", (text, version) => {
  expect(readVersion(text)).toEqual({ ok: true, value: version });
});

test.each([
  ["1.23", "old. Minimum supported API version is 1.24"],
  ["0.9", "old. Minimum"],
  ["1", "old. Minimum"],
  ["1.53", "new. Maximum supported API version is 1.52"],
  ["2.0", "new. Maximum"],
  ["1..40", "old. Minimum"],
  ["...", "old. Minimum"],
])("%s is refused", (text, reason) => {
  const outcome = readVersion(text);
  expect(outcome).toMatchObject({ ok: false, code: "invalid-argument" });
  expect(outcome).toMatchObject({ message: expect.stringContaining(`${text} is too ${reason}`) });
});
