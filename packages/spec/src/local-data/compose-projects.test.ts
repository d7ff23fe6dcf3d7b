import { expect, test } from "vitest";
import { composeLabels, containerName, projectOf } from "./compose-projects.ts";

test.each([
  ["a service's container", { [composeLabels.oneOff]: "False" }, "shop"],
  ["a one-off container", { [composeLabels.oneOff]: "True" }, undefined],
  ["a container that has only its image's labels", {}, undefined],
])("the project of %s", (_, labels, project) => {
  expect(projectOf({ Labels: { [composeLabels.project]: "shop", ...labels } })).toBe(project);
});

test.each([
  [["/web/db", "/db"], "db"],
  [[], "0123"],
])("a container with the names %j is called %s", (Names, name) => {
  expect(containerName({ Id: "0123", Names })).toBe(name);
});
