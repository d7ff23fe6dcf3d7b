import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { transcribe } from "../testing/run-swarmctl.ts";

const toMessages = (text) => [{ stream: "LOG_STREAM_STDOUT", data: Buffer.from(`${text}\n`) }];
const earlier = {
  ...fakeCluster({ nodes: [aNode("a")], services: [aService("web")], tasks: [aTask("web", 1)] }),
  async *subscribeLogs() {
    yield { messages: toMessages("from a current task") };
  },
};

function withGap(gap = undefined) {
  async function* searchLogs({ serviceNames, stacks, taskIds }) {
    const [name] = [...serviceNames, ...stacks, ...taskIds];
    const source = { serviceName: name, slot: 1, taskId: "removed", nodeId: "nodeaid" };
    if (name !== "wep") yield { source, messages: toMessages("from the search") };
    if (gap) yield { gap };
  }
  return { handlers: { ...earlier, searchLogs } };
}

test("the flags choose between a search and the current tasks, and gaps set the exit code", async () => {
  const both = ["service logs web --raw --since 3d", "service logs web --raw --until 2d"];
  const parts = [
    await transcribe(
      [
        "service logs web gone --since 3d --until 2d --grep text -i",
        "service logs web wep --grep text",
        "service logs web --raw --since 3d --tail 1",
        "task logs gone56789012",
        "stack logs gone --since 3d",
        "stack logs wep --since 3d",
        "stack logs wep --grep text",
        "job logs gone --grep text",
        "job logs web --grep text",
        "service logs web --grep text --follow",
        "service logs web -i",
      ],
      withGap(),
    ),
    await transcribe(both, { handlers: earlier }),
  ];
  for (const kind of ["UNREADABLE", "UNANSWERED", "NOT_RETAINED"]) {
    parts.push(await transcribe(both, withGap({ kind, reason: `node b: ${kind}` })));
  }
  await expect(parts.join("\n")).toMatchFileSnapshot("../../testdata/log-search.txt");
});
