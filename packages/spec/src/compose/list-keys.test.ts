import { expect, test } from "vitest";
import { listKeys } from "./list-keys.ts";

const keysAt = (path: string) => listKeys(path.split(" ").filter(Boolean)).map(({ key }) => key);

test.each([
  ["", "services"],
  ["services web", "healthcheck"],
  ["services deploy deploy resources", "limits"],
  ["services web ports", "published"],
  ["services web depends_on db", "condition"],
  ["services web deploy labels", "swarmkit.ts.routes"],
])("'%s' has the key %s", (path, key) => {
  expect(keysAt(path)).toContain(key);
});

test.each(["services", "services web environment", "services web labels", "constructor"])(
  "'%s' has no fixed keys",
  (path) => {
    expect(keysAt(path)).toEqual([]);
  },
);
