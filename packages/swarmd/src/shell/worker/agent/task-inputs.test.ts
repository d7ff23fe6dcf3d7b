import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { expandTask, makeFiles, mountVolumes } from "./task-inputs.ts";

const describeNode = async () => ({ hostname: "alpha" });
const away = async () => {
  throw new Error("the engine is away");
};
const reference = { secretId: "s", secretName: "key", file: { name: "key" } };
const dependencies = (templating?: { name: string }) => {
  const data = Buffer.from("{{.Node.Hostname}}");
  const spec = { data, ...(templating && { templating }) };
  return { secrets: new Map([["s", getCodec("Secret").create({ spec })]]), configs: new Map() };
};

test("only templates ask the engine about the node", async () => {
  const plain = aTask({ spec: { container: { secrets: [reference] } } });
  expect(await expandTask(plain, away)).toBe(plain);
  const [file] = await makeFiles(plain, dependencies(), away);
  expect(Buffer.from(file?.data ?? []).toString()).toBe("{{.Node.Hostname}}");

  const templated = aTask({ spec: { container: { hostname: "x-{{.Node.Hostname}}" } } });
  const { spec } = await expandTask(templated, describeNode);
  expect(spec.container?.hostname).toBe("x-alpha");
  const golang = dependencies({ name: "golang" });
  const [expanded] = await makeFiles(plain, golang, describeNode);
  expect(Buffer.from(expanded?.data ?? []).toString()).toBe("alpha");
  await expect(makeFiles(plain, golang, away)).rejects.toThrow("the engine is away");
});

test("a cluster volume is mounted from its host path, even if its mount has a template", async () => {
  const mounts = [
    { type: "VOLUME", source: "cache", target: "/cache" },
    { type: "CLUSTER", source: "data", target: "/{{.Node.Hostname}}", readonly: true },
  ] as const;
  const volumes = [{ id: "v1", source: "data", target: "/{{.Node.Hostname}}" }];
  const task = aTask({ volumes, spec: { container: { mounts } } });
  const expanded = await expandTask(task, describeNode);
  const mounted = mountVolumes(task, expanded, { volumePaths: new Map([["v1", "/mnt/v1"]]) });
  expect(mounted.spec.container?.mounts).toMatchObject([
    mounts[0],
    { type: "BIND", source: "/mnt/v1", target: "/alpha", readonly: true },
  ]);
});

test("an input that cannot be prepared rejects the task with the reason", async () => {
  const task = aTask({ spec: { container: { hostname: "{{.Nod}}" } } });
  await expect(expandTask(task, describeNode)).rejects.toMatchObject({
    code: "rejected",
    message: expect.stringContaining("template in the hostname"),
  });
});
