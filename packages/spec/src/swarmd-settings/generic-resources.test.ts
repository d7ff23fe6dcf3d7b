import { expect, test } from "vitest";
import { parseGenericResources } from "./generic-resources.ts";

test("numbers are counts and other values are sets", () => {
  expect(parseGenericResources("gpu=UUID2,fpga=2,gpu=UUID1")).toEqual({
    ok: true,
    resources: [
      { discreteResourceSpec: { kind: "fpga", value: 2 } },
      { namedResourceSpec: { kind: "gpu", value: "UUID2" } },
      { namedResourceSpec: { kind: "gpu", value: "UUID1" } },
    ],
  });
});

test("empty input yields no resources", () => {
  expect(parseGenericResources("")).toEqual({ ok: true, resources: [] });
});

test.each([
  ["gpu", '"gpu" is not in the form kind=value'],
  ["gpu=1,", '"" is not in the form kind=value'],
  ["gpu=1,gpu=UUID1", '"gpu" is listed more than once, so its values must be names, not counts'],
  ["gpu=-1", '"gpu" has a negative count'],
  ["gpu=99999999999999999999", '"gpu" has a count that is too large'],
])("%s is refused", (text, message) => {
  expect(parseGenericResources(text)).toEqual({ ok: false, message });
});
