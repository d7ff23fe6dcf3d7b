import { expect, test } from "vitest";
import { taskLabels } from "../container-config.ts";
import { hasTakenOver } from "./suspended-projects.ts";

test.each([
  ["db web", true],
  ["db web web seed:exited", true],
  ["web web", false],
  ["db db:exited web", false],
])("the tasks %s replace a project with two containers: %s", (text, isReplaced) => {
  const tasks = text.split(" ").map((word) => {
    const [service, State = "running"] = word.split(":");
    const Mounts = [{ RW: true, Name: "data", Destination: "/data" }];
    return { State, Status: "", Mounts, Labels: { [taskLabels.serviceName]: service } };
  });
  const stages = [[{ isRunning: true }, { isRunning: true }]];
  expect(hasTakenOver(tasks, { isReplaced: false, stages })).toBe(isReplaced);
});
