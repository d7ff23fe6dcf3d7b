import { expect, onTestFinished, test } from "vitest";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";

test("an engine that is not running does not signal the test's own process group", () => {
  const engine = new GoEngine();
  onTestFinished(() => engine.destroy());
  expect(() => engine.resume()).toThrow("is not running");
});
