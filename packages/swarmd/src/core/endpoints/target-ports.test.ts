import { expect, test } from "vitest";
import { aService, aTask } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { findTargetPorts } from "./target-ports.ts";

const version = (targetPort: number) => ({
  annotations: { name: "web" },
  task: { container: { image: `web:${targetPort}` } },
  endpoint: { ports: [{ publishedPort: 80, targetPort }] },
});

test.each([
  ["before", 9001, [{}, { "TCP/80": 9002 }]],
  ["after", 9002, [{ "TCP/80": 9001 }, {}]],
])(
  "each version keeps its container port %s the allocator applies a new one",
  (_, port, expected) => {
    const [previousSpec, spec] = [version(9001), version(9002)];
    const allocated = version(port).endpoint;
    const endpoint = { spec: allocated, ports: allocated.ports };
    const caller = new ControlCaller();
    caller.add("service", aService({ id: "web", spec, previousSpec, endpoint }));
    const tasks = [previousSpec, spec].map(({ task }) => aTask({ serviceId: "web", spec: task }));
    expect(tasks.map((task) => findTargetPorts(caller.store.view(), task))).toEqual(expected);
  },
);
