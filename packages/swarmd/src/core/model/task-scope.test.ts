import { expandTemplate } from "@swarmkit/spec/template";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { taskScope } from "./task-scope.ts";

test("a template can name the task, its service and its node", () => {
  const task = aTask({
    id: "t1",
    serviceId: "s1",
    nodeId: "n1",
    slot: 3,
    serviceAnnotations: { name: "web", labels: { tier: "front" } },
  });
  const platform = { architecture: "x86_64", os: "linux" };
  const scope = taskScope(task, { hostname: "alpha", platform });
  const expand = (text: string) => expandTemplate(text, scope);
  const service = "{{.Service.ID}} {{.Service.Name}} {{.Service.Labels.tier}}";
  expect(expand(service)).toEqual({ ok: true, value: "s1 web front" });
  const node =
    "{{.Node.ID}} {{.Node.Hostname}} {{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}";
  expect(expand(node)).toEqual({ ok: true, value: "n1 alpha linux/x86_64" });
  const own = "{{.Task.ID}} {{.Task.Name}} {{.Task.Slot}}";
  expect(expand(own)).toEqual({ ok: true, value: "t1 web.3.t1 3" });
});

test("a task without a slot uses its node ID as the slot", () => {
  const task = aTask({ id: "t1", nodeId: "n1", slot: 0 });
  const scope = taskScope(task, { hostname: "alpha", platform: undefined });
  expect(expandTemplate("{{.Task.Slot}}", scope)).toEqual({ ok: true, value: "n1" });
});
