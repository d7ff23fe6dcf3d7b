// Tests signatures from real cosign in a real registry, on a manager and on a node. The tests run in order.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { Cosign, signingFlags } from "../lib/servers/cosign.ts";
import { type DockerRegistry, startDockerRegistry } from "../lib/servers/docker-registry.ts";
import { ExecutorAgent } from "../lib/swarm/executor-agent.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload } from "../lib/swarm/workload.ts";

const title = "signed images";
const isPossible =
  hasEngineFor(title) &&
  hasProgramsFor(title, ["docker-registry"]) &&
  hasCondaProgramsFor(title, ["cosign"]);
const label = "swarmkit.ts.signatures";

let swarm: TestSwarm;
let registry: DockerRegistry;
let cosign: Cosign;
const keyOf = (name: string) => join(registry.loginDir, `${name}.pub`);
const push = (name: string, version: 0 | 1 = 0) =>
  registry.push(testEngine, swarm.workload.images[version], `${name}:1`);
const create = (name: string, ...flags: string[]) =>
  swarm.local.ctl(
    "service",
    "create",
    "--with-registry-auth",
    "--update-monitor",
    "0.1s",
    "--name",
    name,
    ...flags,
    `${registry.address}/${name}:1`,
  );

beforeAll(async () => {
  if (!isPossible) return;
  registry = await startDockerRegistry();
  process.env["DOCKER_CONFIG"] = registry.loginDir;
  swarm = await TestSwarm.start(await dockerWorkload(testEngine), 0);
  cosign = await Cosign.prepare(registry.loginDir);
  for (const name of ["ours", "theirs"])
    await cosign.mustRun("generate-key-pair", "--output-key-prefix", name);
  await swarm.local.mustCtl("cluster", "update", "--signature-keys", keyOf("ours"));
});

afterAll(async () => {
  await swarm?.destroy();
  await registry?.stop();
});

describe.runIf(isPossible).each(Object.entries(signingFlags))(
  "in the %s format, an image",
  (format, flags) => {
    const sign = (image: string, key: string) =>
      cosign.mustRun("sign", "--yes", "--key", `${key}.key`, ...flags, image);

    test("runs only after a trusted key has signed it", async () => {
      const image = await push(format);
      expect((await create(format)).stderr).toContain("it is not signed");
      await sign(image, "theirs");
      expect((await create(format)).stderr).toContain("signatures by other keys");
      await sign(image, "ours");
      expect(await create(format)).toMatchObject({ status: 0 });
    });

    test("that has changed since it was signed is rejected", async () => {
      await push(format, 1);
      const update = ["service", "update", format, "--image", `${registry.address}/${format}:1`];
      expect(await swarm.local.ctl(...update)).toMatchObject({
        status: 1,
        stderr: expect.stringContaining("it is not signed"),
      });
    });

    test("with only an attestation is rejected", async () => {
      const name = `${format}-attested`;
      writeFileSync(join(registry.loginDir, "report.json"), "{}");
      await cosign.mustRun(
        "attest",
        "--yes",
        "--key",
        "ours.key",
        "--predicate",
        "report.json",
        ...flags,
        await push(name),
      );
      expect(await create(name)).toMatchObject({
        status: 1,
        stderr: expect.stringContaining("requires signed images"),
      });
    });

    test("is checked again by a node, with the node's own keys", async () => {
      const { container } = JSON.parse(
        await swarm.local.mustCtl("service", "inspect", format, "--format", "json"),
      ).spec.task;
      const [{ key }] = JSON.parse(container.labels[label]);
      const run = async (signatureKeys: string[], changes: object) => {
        const agent = await ExecutorAgent.onEngine(testEngine, { signatureKeys });
        agent.assign(`signed-${format}`, {
          container: { image: container.image, labels: container.labels, ...changes },
        });
        const { state } = await agent.dispatcher.reported(`signed-${format}`, "READY");
        await agent.leave();
        return state === "REJECTED" ? "rejected" : "accepted";
      };
      const modified = { image: await push(format, 1) };
      const otherKey = readFileSync(keyOf("theirs"), "utf8").replace(/-.*-|\s/g, "");
      expect({
        signed: await run([key], {}),
        unsigned: await run([key], { labels: {} }),
        otherKey: await run([otherKey], {}),
        modified: await run([key], modified),
        modifiedWithoutOwnKeys: await run([], modified),
      }).toEqual({
        signed: "accepted",
        unsigned: "rejected",
        otherKey: "rejected",
        modified: "rejected",
        modifiedWithoutOwnKeys: "rejected",
      });
    });
  },
);

test.runIf(isPossible)("an automatic update waits for the newer image's signature", async () => {
  const sign = (image: string) =>
    cosign.mustRun("sign", "--yes", "--key", "ours.key", ...signingFlags.bundle, image);
  const check = async () => {
    for (const interval of ["2h", "never", "1h"])
      await swarm.local.mustCtl("cluster", "update", "--check-images", interval);
  };
  const until = (text: string) =>
    expect
      .poll(() => swarm.local.mustCtl("image", "outdated", "--all", "auto"), { timeout: 60_000 })
      .toContain(text);
  await sign(await push("auto"));
  await check();
  expect(await create("auto", "--auto-update")).toMatchObject({ status: 0 });
  const newer = await push("auto", 1);
  await check();
  await until("it is not signed");
  await sign(newer);
  await check();
  await until("current");
  await swarm.local.mustCtl("cluster", "update", "--check-images", "never");
});

describe.runIf(isPossible)("when the registry is down", () => {
  test("a new image is rejected, and an existing service can still be changed", async () => {
    const pinned = await push("late");
    await registry.stop();
    expect((await create("late")).stderr).toContain("it has no digest");
    expect(
      (await swarm.local.ctl("service", "create", "--no-resolve-image", pinned)).stderr,
    ).toContain("its signatures cannot be read");
    await swarm.local.mustCtl(
      "service",
      "update",
      "bundle",
      "--env-add",
      "A=1",
      "--update-monitor",
      "0.1s",
    );
  });
});
