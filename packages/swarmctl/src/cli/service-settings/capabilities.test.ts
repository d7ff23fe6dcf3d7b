// What Docker's client makes of CAP_A added and CAP_D dropped.
import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const container = { image: "x", capabilityAdd: ["CAP_A"], capabilityDrop: ["CAP_D"] };
const web = aService("web", { spec: { annotations: { name: "web" }, task: { container } } });
const handlers = fakeCluster({ services: [web] });

test.each([
  ["--cap-add D --cap-add new", ["CAP_A", "CAP_NEW"], []],
  ["--cap-drop A --cap-drop other", [], ["CAP_D", "CAP_OTHER"]],
  ["--cap-add ALL", ["ALL"], ["CAP_D"]],
  ["--cap-drop ALL", ["CAP_A"], ["ALL"]],
  ["--cap-add RESET --cap-drop ALL", [], ["ALL"]],
  ["--cap-drop RESET", ["CAP_A"], []],
  ["--cap-add a --cap-add q --cap-drop q", ["CAP_A", "CAP_Q"], ["CAP_D"]],
  ["--add-capability CAP_D", ["CAP_A", "CAP_D"], []],
  ["--rm-capability CAP_A", [], ["CAP_D", "CAP_A"]],
])("%s", async (flags, capabilityAdd, capabilityDrop) => {
  const { calls } = await runSwarmctl(`service update -d web ${flags}`, { handlers });
  expect(calls.at(-1)?.request).toMatchObject({
    spec: { task: { container: { capabilityAdd, capabilityDrop } } },
  });
});
