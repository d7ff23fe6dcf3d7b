import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { findSecondWriter } from "./second-writers.ts";

test.each([
  ["VOLUME", "data", "volume data"],
  ["BIND", "/srv/data", "path /srv/data"],
])("a sidecar must not run a service's program on the same %s mount", (type, source, what) => {
  const container = { image: "postgres", mounts: [{ type, source, target: "/data" }] };
  const db = aService({ spec: { annotations: { name: "db" }, task: { container } } });
  const harness = new ComponentHarness([]);
  harness.create("service", db);
  const { spec } = aService();
  const task = joinMembers([
    { ...mainRole, name: "web", spec: spec.task },
    { ...mainRole, name: "db", kind: "SIDECAR", spec: db.spec.task },
  ]);
  expect(findSecondWriter(harness.view, "web", { ...spec, task })).toContain(
    `service db already runs the same program on ${what},`,
  );
});
