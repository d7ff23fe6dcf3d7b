import type { ContainerSpec, DeepPartial } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { expandContainer } from "./expand-container.ts";

function expand(container: DeepPartial<ContainerSpec>) {
  const task = aTask({ id: "t1", nodeId: "n1", slot: 2, spec: { container } });
  if (task.spec.container === undefined) throw new Error("the task has a container");
  return {
    before: task.spec.container,
    after: expandContainer(task, task.spec.container, { hostname: "alpha" }),
  };
}

test("host name, environment and mounts are expanded, and nothing else", () => {
  const volume = (text: string) => ({
    type: "VOLUME" as const,
    source: `data-${text}`,
    target: `/data/${text}`,
    volumeOptions: {
      labels: { slot: text },
      driverConfig: { name: "nfs", options: { share: `/export/${text}` } },
    },
  });
  const spec = (text: string) => ({
    image: "web:1",
    args: ["{{.Task.Slot}}"],
    hostname: `web-${text}`,
    env: [`SLOT=${text}=`, "{{NAME}}"],
    mounts: [volume(text), { type: "TMPFS" as const, target: `/tmp/${text}` }],
  });
  const { after } = expand(spec("{{.Task.Slot}}"));
  expect(after).toEqual({ ok: true, value: expand(spec("2")).before });
});

test("a container without templates is returned unchanged", () => {
  const { before, after } = expand({ env: ["A=1"], mounts: [{ type: "TMPFS", target: "/tmp" }] });
  expect(after.ok && after.value).toBe(before);
});

test.each([
  [{ hostname: "{{.Nod.ID}}" }, "template in the hostname: line 1: can't evaluate field Nod"],
  [{ env: ["KEY=hush{{x}}"] }, 'template in environment variable KEY: line 1: function "x"'],
  [{ mounts: [{ target: "/a", source: "{{" }] }, 'template in the mount at /a: line 1: "{{" is'],
])("the error names a template that cannot be expanded: %j", (container, message) => {
  const { after } = expand(container);
  expect(after).toEqual({ ok: false, message: expect.stringContaining(message) });
});
