import { expect, test } from "vitest";
import { systemClock } from "../../base/clock.ts";
import { AttachedNames } from "./attached-names.ts";

test("a container's names are published once it has joined, after a rename, and not after it has left", async () => {
  const answers = [undefined, ["tool"], ["tool"], ["renamed"], ["gone"]];
  const published: (readonly string[])[] = [];
  const container = {
    readNames: async () => answers.shift(),
    publish: async (names: readonly string[]) => void published.push(names),
  };
  const names = new AttachedNames(systemClock);
  await names.add("10.0.1.9", container, new AbortController().signal);
  await names.refreshAll();
  await names.refreshAll();
  names.remove("10.0.1.9");
  await names.refreshAll();
  expect(published).toEqual([["tool"], ["renamed"]]);
});
