import type { Service, TaskState } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aService, aTask } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { autoRemoveLabel } from "../../model/run-labels.ts";
import { RunReaper, readingTimeMs } from "./run-reaper.ts";

const once = (id: string) =>
  aService({
    id,
    spec: {
      annotations: { name: id, labels: { [autoRemoveLabel]: "true" } },
      task: { restart: { condition: "NONE" } },
    },
  });
const taskOf = (serviceId: string, state: TaskState) =>
  aTask({ id: `task of ${serviceId}`, serviceId, status: { state } });

function startWith(...services: readonly Service[]) {
  const harness = new ComponentHarness([new RunReaper()]);
  harness.create("service", ...services);
  harness.create("task", ...services.map(({ id }) => taskOf(id, "RUNNING")));
  harness.start();
  const end = (id: string) =>
    harness.patch("task", `task of ${id}`, { status: taskOf(id, "COMPLETE").status });
  const names = () => harness.view.find("service", { by: "all" }).map(({ id }) => id);
  return { end, harness, names };
}

test("only a finished run-once service is removed, after time to read its logs", () => {
  const { end, harness, names } = startWith(once("once"), aService({ id: "usual" }), once("runs"));
  end("once");
  end("usual");
  harness.advance(readingTimeMs - 1);
  expect(names()).toEqual(["once", "runs", "usual"]);
  harness.advance(1);
  expect(names()).toEqual(["runs", "usual"]);
});

test("a run-once service that is restarted is kept", () => {
  const { end, harness, names } = startWith(once("once"));
  end("once");
  harness.create("task", aTask({ id: "next", serviceId: "once", status: { state: "PREPARING" } }));
  harness.advance(readingTimeMs);
  expect(names()).toEqual(["once"]);
});
