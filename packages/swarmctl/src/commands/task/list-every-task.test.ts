import { expect, test } from "vitest";
import { aService, aTask } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const tasks = [aTask("web", 2), aTask("web", 1)];
const cluster = fakeCluster({ services: [aService("web")], tasks });

test.each([
  ["task ls --quiet", "TASK_ID"],
  ["task ls --format json", "TASK_WHOLE"],
  ["task ls", "TASK_OUTLINE"],
])("%s requests only the data that it shows, and keeps the order", async (line, wanted) => {
  const asked: string[] = [];
  const { exitCode, stdout } = await runSwarmctl(line, {
    handlers: {
      ...cluster,
      listTasks: ({ detail }) => {
        asked.push(detail);
        const ids = tasks.map(({ id = "" }) => id);
        return detail === "TASK_ID" ? [{ ids }] : tasks.map((task) => ({ tasks: [task] }));
      },
    },
  });
  expect({ asked, exitCode }).toEqual({ asked: [wanted], exitCode: 0 });
  expect(stdout.indexOf("taskweb1")).toBeGreaterThan(stdout.indexOf("taskweb2"));
});

test("service ls uses the manager's task counts", async () => {
  const counts = [{ serviceId: "servicewebid", running: 2, wanted: 3 }];
  const handlers = { ...cluster, CountTasks: () => ({ counts }) };
  const { stdout } = await runSwarmctl("service ls --format json", { handlers });
  expect(JSON.parse(stdout).serviceStatus).toMatchObject({ runningTasks: 2, desiredTasks: 3 });
});
