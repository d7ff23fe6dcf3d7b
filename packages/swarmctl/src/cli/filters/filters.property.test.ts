import { getCodec } from "@swarmkit/proto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseFilters } from "../../base/parse/filters.ts";
import { filterObjects } from "./filter-key.ts";
import { clusterKeys, secretKeys, volumeKeys } from "./keys/common.ts";
import { networkKeys } from "./keys/network.ts";
import { narrowNodes, nodeKeys } from "./keys/node.ts";
import { serviceKeys } from "./keys/service.ts";
import { narrowTasks, taskKeys } from "./keys/task.ts";

const keys = [clusterKeys, networkKeys, nodeKeys, secretKeys, serviceKeys, taskKeys, volumeKeys];

test("filters round-trip in their original order", async () => {
  const pair = fc.tuple(fc.constantFrom("id", "label", "name"), fc.string());
  await fc.assert(
    fc.property(fc.array(pair), (pairs) => {
      const items = pairs.map(([key, value]) => ` ${key.toUpperCase()} =${value}\t`);
      const values = Map.groupBy(pairs, ([key]) => key);
      const expected = [...values].map(([key, group]) => [key, group.map(([, it]) => it.trim())]);
      expect(parseFilters(items, serviceKeys)).toEqual({
        ok: true,
        value: new Map(expected as []),
      });
    }),
  );
});

test("arbitrary input is rejected with a reason, or can filter any list", async () => {
  const names = [...new Set(keys.flatMap((record) => Object.keys(record))), "constructor", "x"];
  const value = fc.oneof(
    fc.string(),
    fc.constantFrom("MANAGER", "pending", "(", "a=b", "__proto__"),
  );
  const item = fc.oneof(
    fc.string(),
    fc.tuple(fc.constantFrom(...names), value).map((pair) => pair.join("=")),
  );
  const node = getCodec("Node").create({ id: "n1", description: { hostname: "(a" } });
  const network = getCodec("Network").create({ id: "x1", spec: { annotations: { name: "a(" } } });
  await fc.assert(
    fc.property(fc.array(item, { maxLength: 4 }), fc.constantFrom(...keys), (items, record) => {
      const filters = parseFilters(items, record);
      if (!filters.ok) {
        expect(filters.why + filters.remedy).not.toContain("undefined");
        return;
      }
      narrowTasks(filters.value);
      narrowNodes(filters.value);
      expect(filterObjects(nodeKeys, filters.value, [node]).length).toBeLessThanOrEqual(1);
      expect(filterObjects(networkKeys, filters.value, [network]).length).toBeLessThanOrEqual(1);
    }),
  );
});
