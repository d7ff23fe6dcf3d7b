import { featureLabel } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { FakeEngine } from "../../testing/fake-engine.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const labels = { [featureLabel("pushed-images")]: "true" };

/** The image's first architecture is the one that the engine prefers. */
async function push(image: string, machines: string, flags = "") {
  const [architecture, ...otherArchitectures] = image.split(" ");
  const engine = Object.assign(new FakeEngine(), { architecture, otherArchitectures });
  const nodes = machines.split(" ").map((machine, index) => {
    const platform = { os: "linux", architecture: machine };
    return aNode(`n${index}`, { description: { platform, engine: { labels } } });
  });
  const run = await runSwarmctl(`image push -q ${flags} app:1`, {
    handlers: { ListNodes: () => ({ nodes }), FindBlobs: () => ({}) },
    world: { openLocalEngine: async () => engine },
  });
  expect(engine.openCount).toBe(0);
  const pushed = (await engine.save()).findIndex(({ manifestBlob }) =>
    run.stdout.includes(manifestBlob.digest),
  );
  return { ...run, pushed: image.split(" ")[pushed] };
}

test.each([
  ["amd64 arm64", "aarch64", "", "arm64"],
  ["arm64 arm/v7 386 amd64/v3 amd64", "x86_64", "", "amd64"],
  ["arm64 arm/v7 386", "x86_64", "", "386"],
  ["amd64 arm/v7 arm64/v8", "aarch64", "", "arm64/v8"],
  ["amd64 arm/v6 arm/v7", "armv7l", "", "arm/v7"],
  ["amd64 arm/v7 arm/v6", "armv7l armv6l", "", "arm/v6"],
  ["s390x amd64 arm64", "x86_64 aarch64 aarch64", "", "arm64"],
  ["amd64 arm64", "x86_64 aarch64 aarch64", "", "amd64"],
  ["amd64 arm64/v8", "x86_64 aarch64", "--platform linux/aarch64", "arm64/v8"],
  ["amd64 arm64", "x86_64 aarch64", "--platform linux/arm64/v8", "arm64"],
  ["amd64 amd64/v3", "x86_64", "--platform linux/amd64/v3", "amd64/v3"],
])("an image for %s on nodes with %s %s is pushed for %s", async (image, nodes, flags, pushed) => {
  expect(await push(image, nodes, flags)).toMatchObject({ exitCode: 0, pushed });
});

test.each([
  ["amd64 s390x", "", "linux/amd64 and linux/s390x, but the nodes run linux/arm64"],
  ["amd64", "", "build or pull it with --platform linux/arm64"],
  ["arm64", "--platform linux/arm", "not for linux/arm"],
  ["amd64 arm64", "--platform linux/amd64", "omit --platform"],
  ["arm64", "--platform arm64", "use OS/ARCHITECTURE"],
])("an image for %s %s is rejected on ARM nodes: %s", async (image, flags, message) => {
  const { pushed, stderr } = await push(image, "aarch64", flags);
  expect([pushed, stderr]).toEqual([undefined, expect.stringContaining(message)]);
});

test("a note names the command for a platform that other nodes need, and only then", async () => {
  expect((await push("amd64 s390x arm64", "x86_64 aarch64")).stderr).toContain(
    "'swarmctl image push --platform linux/arm64 app:1-arm64'",
  );
  expect((await push("amd64 s390x", "x86_64 aarch64")).stderr).toBe("");
  expect((await push("amd64 arm64", "x86_64")).stderr).toBe("");
});
