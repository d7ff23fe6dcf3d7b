import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, PlannedChange, ServiceSpec } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { aControlContext, ControlCaller } from "../../testing/control-caller.ts";
import { checkChange } from "./check-change.ts";

function check(changes: readonly DeepPartial<PlannedChange>[], api = new ControlCaller()) {
  const scratch = api.store.scratch(0);
  const context = { ...aControlContext(), measure: () => 0 };
  return changes.flatMap((parts, index) => {
    const change = getCodec("PlannedChange").create(parts);
    const refusal = scratch((tx) => checkChange(change, tx, context));
    return refusal === undefined ? [] : [{ ...refusal, index }];
  });
}

function specOf(name: string, parts: DeepPartial<ServiceSpec> = {}): ServiceSpec {
  return aService({ spec: { annotations: { name }, ...parts } }).spec;
}

function create(name: string, parts: DeepPartial<ServiceSpec> = {}): DeepPartial<PlannedChange> {
  return { createdId: name, createService: { spec: specOf(name, parts) } };
}

test("a change is validated against the preceding changes", () => {
  const network = { createdId: "back", createNetwork: { spec: { annotations: { name: "back" } } } };
  const web = create("web", {
    task: { container: { image: "web" }, networks: [{ target: "back" }] },
  });
  expect(check([network, web])).toEqual([]);
  expect(check([web, network])).toMatchObject([{ index: 0, field: "task.networks" }]);
});

test("every validation error is reported, with its field if it has one", () => {
  const template = { task: { container: { image: "web", env: ["A={{ .Nothing }}"] } } };
  const again = { ...create("b"), createdId: "other" };
  expect(check([create("a", template), create("b"), again, {}])).toMatchObject([
    { index: 0, field: "task.container.env" },
    { index: 2, field: "", message: expect.stringContaining("already exists") },
    { index: 3, field: "" },
  ]);
});

test("an update frees the ports that it drops, regardless of its version", () => {
  const endpoint = {
    ports: [{ targetPort: 80, publishedPort: 80, publishMode: "INGRESS" as const }],
  };
  const api = new ControlCaller();
  api.resultOf("CreateNetwork", { spec: { annotations: { name: "ingress" }, ingress: true } });
  api.add("service", aService({ id: "old", spec: specOf("old", { endpoint }), endpoint }));
  const release = { updateService: { serviceId: "old", spec: specOf("old") } };
  expect(check([create("new", { endpoint })], api)).toMatchObject([{ field: "endpoint" }]);
  expect(check([release, create("new", { endpoint })], api)).toEqual([]);
});
