import { expect, test } from "vitest";
import { aTask } from "../../../../testing/builders.ts";
import { listTasksWithFiles } from "../../executor/memory-files.ts";
import {
  findPeerAddresses,
  removeHostsFile,
  taskIdOfDirectory,
  withHostsFile,
  writeHostsFile,
} from "./hosts-file.ts";

const on = (name: string, driver: string, ...addresses: string[]) => ({
  network: {
    spec: { annotations: { name }, ingress: name === "ingress" },
    driverState: { name: driver },
  },
  addresses,
});
const ingress = on("ingress", "overlay", "10.0.0.5/24");
const back = on("back", "overlay", "10.0.1.5/24", "fd00::5/64");
const rules = { uidShift: 0, gidShift: 0, needsLabels: false };
const task = aTask({ id: "t1", nodeId: `hosts-${process.pid}`, networks: [ingress, back] });

test.each([
  [[ingress], []],
  [[back], []],
  [
    [ingress, on("lan", "bridge"), back, on("a", "overlay", "10.0.2.5/24")],
    ["10.0.1.5", "fd00::5"],
  ],
])(
  "only a task on ingress and another overlay network needs the file: %#",
  (networks, addresses) => {
    expect(findPeerAddresses(aTask({ networks }))).toEqual(addresses);
  },
);

test.each([
  { Mounts: [{ Type: "bind" as const, Source: "/mine", Target: "/etc//hosts" }] },
  { Binds: ["/mine:/etc/hosts:ro,z"] },
])("the user's own file takes precedence: %j", (HostConfig) => {
  expect(withHostsFile(task, { HostConfig }, rules)).toBeUndefined();
});

test("the file is labeled for SELinux, and read-only if the container is", () => {
  const config = { HostConfig: { ReadonlyRootfs: true } };
  expect(withHostsFile(task, config, { ...rules, needsLabels: true })?.HostConfig?.Binds).toEqual([
    expect.stringMatching(/:\/etc\/hosts:ro,z$/),
  ]);
});

test("a file that a crash has left is traced to its task", () => {
  writeHostsFile(task, rules);
  expect(listTasksWithFiles(task.nodeId).map(taskIdOfDirectory)).toEqual(["t1"]);
  removeHostsFile(task);
  expect(listTasksWithFiles(task.nodeId)).toEqual([]);
});
