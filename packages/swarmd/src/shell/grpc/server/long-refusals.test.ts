import { expect, test } from "vitest";
import { RefusalError } from "../../base/refusal-error.ts";
import { toServiceError } from "./bound-call.ts";

test.each(["a", "a ", "名 ", "🙂", "%"])("a refusal that repeats %j fits in a trailer", (part) => {
  const error = new RefusalError("invalid-argument", `secret ${part.repeat(100_000)} is invalid`);
  const { details } = toServiceError(undefined, error);
  expect(encodeURI(details).length).toBeLessThan(16_384);
  expect(details).toMatch(/^secret .* is invalid$/);
});
