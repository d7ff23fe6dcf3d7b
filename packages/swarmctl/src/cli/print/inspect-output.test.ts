import { expect, test } from "vitest";
import { aNode, aService, secondsAgo } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { smallSwarm } from "../../testing/small-swarm.ts";

test("templates work on Docker's JSON, whatever is inspected", async () => {
  const lines = [
    "service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' web",
    "service inspect web --format='{{json .Spec.Labels}}'",
    "service inspect -f '{{.Spec.UpdateConfig.Monitor}} {{.Spec.Mode.Global}}' web",
    "node inspect self --format '{{ .Status.Addr }}'",
    "node inspect -f '{{.Description.Hostname}} {{.Spec.Availability}}' manager-1 worker-1",
    "task inspect -f '{{.Status.State}} {{.Slot}}' web.1",
    "secret inspect -f '{{.Spec.Name}} {{.CreatedAt}}' key",
    `config inspect -f '{{printf "%s" .Spec.Data}}' site`,
    "network inspect -f '{{json .}}' front",
    "volume inspect -f '{{json .ClusterVolume.Info}}' data",
    "cluster inspect -f '{{.JoinTokens.Worker}}' default",
  ];
  const output = await transcribe(lines, { handlers: smallSwarm });
  await expect(output).toMatchFileSnapshot("../../../testdata/inspect-templates.txt");
});

test("an invalid template, name or flag is reported", async () => {
  const lines = [
    "service inspect -f '{{.Spec.Nope}}' web",
    "service inspect -f '{{.Spec' web",
    "service inspect -f '{{nope .ID}}' web",
    "service inspect -f yaml web",
    "service inspect -f '{{.Spec.Name}}' none web nothing",
    "service inspect --pretty -f '{{.ID}}' web",
    "network inspect --pretty front",
  ];
  const output = await transcribe(lines, { handlers: smallSwarm });
  await expect(output).toMatchFileSnapshot("../../../testdata/inspect-refusals.txt");
});

test("an invalid template is rejected before any request", async () => {
  const { calls } = await runSwarmctl("service inspect -f '{{' web", { handlers: smallSwarm });
  expect(calls).toEqual([]);
});

test("several objects are printed in sequence, and --pretty changes nothing", async () => {
  const spec = (name: string) => ({ annotations: { name } });
  const secrets = ["a", "b"].map((name) => ({
    id: `${name}-id`,
    meta: { createdAt: secondsAgo(60) },
    spec: spec(name),
  }));
  const handlers = fakeCluster({ secrets, services: [aService("web")] });
  const { stdout } = await runSwarmctl("secret inspect a b", { handlers });
  expect(stdout.split("\n\n").map((text) => text.split("\n")[0])).toEqual([
    "ID         : a-id",
    "ID         : b-id",
  ]);
  for (const flag of ["--pretty", "--format=pretty", "--pretty --format text"]) {
    const run = await runSwarmctl(`secret inspect ${flag} a b`, { handlers });
    expect(run).toMatchObject({ stdout });
  }
  const json = await runSwarmctl("secret inspect a b --format json", { handlers });
  expect(json.stdout.match(/^\{$/gm)).toHaveLength(2);
});

test("what a template prints cannot move a terminal's cursor", async () => {
  const data = Buffer.from("a\u001b[2Jb\n");
  const handlers = fakeCluster({
    configs: [{ id: "c", spec: { annotations: { name: "c" }, data } }],
  });
  const line = `config inspect c -f '{{printf "%s" .Spec.Data}}'`;
  const shown = await runSwarmctl(line, { handlers, isTerminal: true });
  expect(shown.stdout).toBe("a?[2Jb\n\n");
  expect((await runSwarmctl(line, { handlers })).stdout).toBe(`${data}\n`);
});

test("self means the local node, unless a node has that name", async () => {
  const managerStatus = { reachability: "REACHABLE" } as const;
  const nodes = ["a", "b"].map((name) => aNode(name, { id: `${name}-id`, managerStatus }));
  const inspect = (handlers: Handlers) =>
    runSwarmctl("node inspect self -f '{{.ID}}'", { handlers });
  expect(await inspect({ ...fakeCluster({ nodes }), nodeId: "b-id" })).toMatchObject({
    stdout: "b-id\n",
  });
  expect(await inspect(fakeCluster({ nodes }))).toMatchObject({
    stderr: expect.stringContaining("cannot resolve node self"),
    exitCode: 1,
  });
  const named = aNode("self", { id: "c-id" });
  const handlers = { ...fakeCluster({ nodes: [...nodes, named] }), nodeId: "b-id" };
  expect(await inspect(handlers)).toMatchObject({ stdout: "c-id\n" });
});
