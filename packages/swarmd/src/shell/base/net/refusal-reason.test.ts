import { expect, test } from "vitest";
import { findReason } from "./refusal-reason.ts";

test.each([
  ["a plugin's error", '{"Value":"aHVudGVyMg==","Err":"vault: denied"}', "vault: denied"],
  [
    "cfssl's errors",
    '{"success":false,"errors":[{"code":1,"message":"no"},{"code":2,"message":"never"}]}',
    "no; never",
  ],
  ["an error within an error", '{"error":{"message":"sealed"}}', "sealed"],
  ["plain words", "permission denied\n", "permission denied"],
  ["a page of a proxy", "<html>Bad gateway</html>", ""],
  ["a value without an error", '{"Value":"aHVudGVyMg=="}', ""],
  ["a value that is cut off", '{"Value":"aHVudGVyMg', ""],
  ["nothing", "", ""],
  ["lines and colours", "one\r\n\u001b[31mtwo", "one [31mtwo"],
  ["a URL with a password", "Get https://me:hunter2@vault/: no", "Get https://vault/: no"],
])("the error reason is extracted from %s", (_what, body, reason) => {
  expect(findReason(body)).toBe(reason);
});

test("a reason has 500 characters at most", () => {
  expect(findReason("x".repeat(10_000))).toHaveLength(500);
  expect(findReason("[".repeat(100_000))).toBe("");
});
