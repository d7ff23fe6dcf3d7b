// A complete node, in a process of its own whose time of day is set while it runs.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const program = `
  import { setTimeout as sleep } from "node:timers/promises";
  import { getCodec, services } from "@swarmkit/proto";
  import { TestNodes } from "./testing/test-node.ts";
  const realNow = Date.now;
  const nodes = new TestNodes();
  const node = await nodes.start("manager");
  const call = (name, request) =>
    node.useClient((client) => client.call(services.Control[name], request, { timeoutMs: 10_000 }));
  async function run(name) {
    const given = { annotations: { name }, task: { container: { image: "web" } }, replicated: { replicas: 1 } };
    const { service } = await call("CreateService", { spec: getCodec("ServiceSpec").create(given) });
    for (;; await sleep(20)) {
      const task = (await call("ListTasks", {})).tasks.find((it) => it.serviceId === service.id);
      if (task?.status.state === "RUNNING") return task;
    }
  }
  try {
    const old = await run("old");
    Date.now = () => realNow() - 2 * 3_600_000;
    await node.untilLogged("this manager is serving requests", 2);
    const { meta, status } = await run("new");
    const { task } = await call("GetTask", { taskId: old.id });
    const age = ({ seconds }) => Math.round((Date.now() / 1000 - seconds) / 3600) + 0;
    const ages = [meta.createdAt, status.timestamp, status.appliedAt].map(age);
    process.stdout.write(JSON.stringify({ ages, old, task }));
  } finally {
    await nodes.destroy();
  }
  process.exit();`;

test("a node dates new objects by a corrected clock, and leaves its tasks alone", async () => {
  const words = ["--conditions=@swarmkit/source", "-e", program];
  const options = { cwd: import.meta.dirname, timeout: 60_000 };
  const { stdout } = await promisify(execFile)(process.execPath, words, options);
  const { ages, old, task } = JSON.parse(stdout);
  expect(ages).toEqual([0, 0, 0]);
  expect(task).toEqual(old);
});
