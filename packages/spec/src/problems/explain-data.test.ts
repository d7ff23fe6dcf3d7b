import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { taskMarkers } from "../labels.ts";
import { stickyVolumesPolicy } from "../policies/service-policies.ts";
import { explainAwaitedNode, explainLeftData } from "./explain-data.ts";

test.each([
  [{}, true],
  [{ [stickyVolumesPolicy.label]: "false" }, false],
])("a service with the labels %j is advised to use sticky volumes: %s", (labels, isAdvised) => {
  const err =
    "waits for node host-3, which has its data: it is unfit, so the task starts elsewhere at 2027-01-03T06:11:08Z";
  const task = {
    slot: 1,
    nodeId: "",
    desiredState: "RUNNING",
    spec: {},
    annotations: { labels: { [taskMarkers.dataLeftOn]: "host-3" } },
    serviceAnnotations: { name: "web", labels },
    status: { state: "PENDING", err },
  } as unknown as Task;
  const reasons = [explainAwaitedNode(task), ...explainLeftData(task, [])];
  const advised = reasons.map(({ remedy }) => remedy?.includes("--sticky-volumes"));
  expect(advised).toEqual([isAdvised, isAdvised]);
});
