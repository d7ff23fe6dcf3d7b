import { noProcessesConstraint } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { aTask } from "../../../../testing/builders.ts";
import { findForeignVolume } from "./foreign-volumes.ts";

const bind = { type: "none", o: "bind", device: "/" };
const ofStack = (name) => ({ "com.docker.stack.namespace": name });

function check(volume, { constraints = [noProcessesConstraint], volumeOptions = undefined } = {}) {
  const mounts = [{ type: "VOLUME", source: "shop_data", target: "/data", volumeOptions }];
  const spec = { container: { mounts }, placement: { constraints } };
  const task = aTask({ spec, serviceAnnotations: { labels: ofStack("shop") } });
  const engine = {
    findVolume: async () => volume && { Driver: "local", Options: null, Labels: null, ...volume },
  };
  return findForeignVolume(engine, task, new AbortController().signal);
}

test.each([
  undefined,
  {},
  { Labels: ofStack("shop") },
  { Labels: { "com.docker.compose.project": "shop" } },
])("a deployer's task may mount %j", async (volume) => {
  expect(await check(volume)).toBeUndefined();
});

test.each([
  { Options: bind },
  { Driver: "disks" },
  { Labels: ofStack("shop_eu") },
  { Labels: { "com.docker.compose.project": "shop_eu" } },
])("only an administrator's task may mount %j", async (volume) => {
  expect(await check(volume)).toContain("a deployer's service may not mount it");
  expect(await check(volume, { constraints: [] })).toBeUndefined();
  expect(
    await check(volume, { volumeOptions: { driverConfig: { options: bind } } }),
  ).toBeUndefined();
});
