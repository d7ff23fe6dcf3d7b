import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";

const nodes = [aNode("alpha"), aNode("beta")];
const [alpha = "", beta = ""] = nodes.map(({ id }) => id);
const tasks = [alpha, alpha, beta].map((nodeId, index) => aTask("web", index + 1, { nodeId }));
const older = fakeCluster({ nodes, services: [aService("web")], tasks });
const latest = {
  cpuCores: 1.5,
  memoryBytes: 2 ** 29,
  diskWriteBytesPerSecond: 4096,
  networkReceiveBytesPerSecond: 1536,
};
const handlers = {
  ...older,
  GetUsage: () => ({
    nodes: [
      {
        nodeId: alpha,
        latest,
        cpuCount: 4,
        memoryTotalBytes: 2 ** 33,
        diskUsedBytes: 2 ** 34,
        diskTotalBytes: 2 ** 36,
      },
    ],
    tasks: tasks.slice(0, 2).map(({ id = "" }, index) => ({
      taskId: id,
      latest,
      hasDisk: true,
      hasNetwork: index === 0,
    })),
    unavailable: [{ nodeId: beta, reason: "node beta\u001b[2J is down" }],
  }),
};

test("lists show usage, and why some is missing", async () => {
  const lines = ["node ls --usage", "service ps --usage web"];
  const templates = [
    "node ls --usage --format 'table {{.Hostname}}\\t{{.CPUPerc}}\\t{{.DiskUsage}}'",
    "service ps --usage web --format '{{.Name}} {{.MemUsage}} {{.NetIO}}'",
    "node ls --usage --filter name=none",
    "node ls --usage --quiet",
  ];
  const texts = [
    await transcribe([...lines, ...templates], { handlers }),
    await transcribe(lines, { handlers, isTerminal: true, columns: 80 }),
    await transcribe(lines, { handlers: older }),
  ];
  await expect(texts.join("\n")).toMatchFileSnapshot("../../../testdata/resource-usage.txt");
});

test("JSON has the exact figures, and no usage where there are none", async () => {
  const { stdout } = await runSwarmctl("node ls --usage --format json", { handlers });
  const [first, second] = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(first.usage).toMatchObject({ cpuCount: 4, latest });
  expect(second).not.toHaveProperty("usage");
});

test.each(["node ls", "service ps web"])("%s suggests --usage for a usage field", async (line) => {
  const { stderr } = await runSwarmctl(`${line} --format {{.CPUPerc}}`, { handlers });
  expect(stderr).toContain("--usage");
});
