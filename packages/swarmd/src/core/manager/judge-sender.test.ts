import { expect, test } from "vitest";
import { judgeSender } from "./judge-sender.ts";

test("a sender is accepted as the member while nothing responds at the member's address", () => {
  expect(judgeSender("b", undefined)).toBe("member");
});

test("the process that answers at a member's address is the member", () => {
  expect(judgeSender("a", { processId: "a", isAnswering: false })).toBe("member");
  expect(judgeSender("a", { processId: "a", isAnswering: true })).toBe("member");
});

test("another process is a clone only if the member's own process still responds", () => {
  expect(judgeSender("b", { processId: "a", isAnswering: false })).toBe("unclear");
  expect(judgeSender("b", { processId: "a", isAnswering: true })).toBe("copy");
});
