import { describe, expect, test } from "vitest";
import { dependenciesLabel, dependenciesOf, formatDependencies } from "./dependencies.ts";

describe("dependencies of a service", () => {
  test("round-trip in a canonical order", () => {
    const text = formatDependencies(
      new Map([
        ["shop_db", "healthy"],
        ["shop_cache", "started"],
      ]),
    );
    expect(text).toBe("shop_cache=started shop_db=healthy");
    expect([...read({ [dependenciesLabel]: text })]).toEqual([
      ["shop_cache", "started"],
      ["shop_db", "healthy"],
    ]);
  });

  test("are empty without the label, and unknown conditions are ignored", () => {
    expect(read({}).size).toBe(0);
    expect([...read({ [dependenciesLabel]: " a=healthy  b=painted c" })]).toEqual([
      ["a", "healthy"],
    ]);
  });
});

function read(labels: Record<string, string>) {
  return dependenciesOf({ annotations: { name: "shop_web", labels, indices: [] } });
}
