import { otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { toContainerConfig } from "./container-config.ts";
import { findComposeName } from "./reserved-names.ts";

const run = { [serviceMarkers.runOf]: "service-1" };

test.each([
  ["shop_db", "shop-db-1", {}, {}],
  ["shop_db-restore-e9s0", undefined, run, {}],
  ["shop_dump-1", "dump", run, { [otherMarkers.composeName]: "dump" }],
])("a task of %s reserves the name %s", (name, expected, labels, containerLabels) => {
  const container = { image: "db:1", labels: { [stackLabel]: "shop", ...containerLabels } };
  const task = aTask({ serviceAnnotations: { name, labels }, spec: { container } });
  expect(findComposeName(toContainerConfig(task).Labels ?? {})).toBe(expected);
});
