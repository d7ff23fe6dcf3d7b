// Tests a service whose image is in a password-protected registry and whose tag changes. Uses a real registry and
// engine.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Service } from "../../packages/proto/gen/types.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { type DockerRegistry, startDockerRegistry } from "../lib/servers/docker-registry.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload, lasting, listContainers } from "../lib/swarm/workload.ts";

const title = "images in a private registry";

describe.runIf(hasEngineFor(title) && hasProgramsFor(title, ["docker-registry"]))(title, () => {
  let swarm: TestSwarm;
  let registry: DockerRegistry;

  beforeAll(async () => {
    registry = await startDockerRegistry();
    process.env["DOCKER_CONFIG"] = registry.loginDir;
    swarm = await TestSwarm.start(await dockerWorkload(testEngine), 1);
  });
  afterAll(async () => {
    await swarm?.destroy();
    await registry?.stop();
  });

  test("an update rolls out the image that was last pushed to the tag", async () => {
    const [first, second] = swarm.workload.images;
    const image = `${registry.address}/team/shop:latest`;
    const old = await registry.push(testEngine, first, "team/shop:latest");
    const create = ["service", "create", "--detach", "--name", "shop", "--replicas", "2"];
    const login = ["--image", image, "--with-registry-auth", ...lasting];
    const id = (await swarm.local.mustCtl(...create, ...login)).trim();
    await swarm.untilRunning(id, 2);
    expect(await runningImages()).toEqual([old, old]);

    const again = ["service", "update", "--detach", "shop", "--image", image];
    expect((await swarm.ctl(...again)).stderr).toContain("no changes detected");

    const fresh = await registry.push(testEngine, second, "team/shop:latest");
    expect(fresh).not.toBe(old);
    await swarm.local.mustCtl(...again);
    await swarm.untilRunning(id, 2, ({ spec }) => spec.container?.image === fresh);
    const running = await runningImages();
    expect(running.filter((name) => name === fresh)).toHaveLength(2);

    expect(await swarm.local.mustCtl("service", "ls")).toMatch(/team\/shop:latest +2\/2/);
    const [service] = await swarm.local.list<Service>("service", "ls");
    expect(service?.spec.task.placement?.platforms).toHaveLength(1);
    expect(JSON.stringify(service)).not.toContain("registryAuth");
  });

  test("a task without credentials is rejected with a hint to use --with-registry-auth", async () => {
    await registry.push(testEngine, swarm.workload.images[0], "team/other:1");
    const image = `${registry.address}/team/other:1`;
    const flags = ["--name", "other", "--image", image, "--restart-condition", "none"];
    const { stderr } = await swarm.ctl("service", "create", "--detach", ...flags);
    expect(stderr).toContain("use --with-registry-auth to send your credentials");
    const task = await swarm.untilState("the task to be rejected", ({ tasks }) =>
      tasks.find(({ status }) => status.state === "REJECTED"),
    );
    expect(task.status.err).toContain("with --with-registry-auth");
    expect(await swarm.local.mustCtl("task", "why", task.id)).toContain("'docker login'");
  });

  test("an unknown tag is rejected unless --no-resolve-image is set", async () => {
    const pinned = await registry.push(testEngine, swarm.workload.images[0], "team/db:15");
    const file = join(registry.loginDir, "compose.yaml");
    const stack = (tag: string, ...words: string[]): ReturnType<TestSwarm["ctl"]> => {
      const db = { image: `${registry.address}/team/db:${tag}`, deploy: { replicas: 0 } };
      writeFileSync(file, JSON.stringify({ services: { db } }));
      return swarm.ctl("stack", ...words, "-c", file, "data");
    };
    const imageOfService = async (): Promise<string | undefined> => {
      const services = await swarm.services();
      const service = services.find(({ spec }) => spec.annotations.name === "data_db");
      return service?.spec.task.container?.image;
    };
    expect(await stack("15", "deploy", "--with-registry-auth")).toMatchObject({ status: 0 });
    const typo = `${registry.address}/team/db:51`;
    for (const refused of [
      await swarm.ctl("service", "update", "data_db", "--image", typo),
      await stack("51", "deploy"),
      await stack("51", "diff"),
    ]) {
      expect(refused.stderr).toContain(`: cannot update to image ${typo}`);
      expect(refused.status).toBe(3);
    }
    expect(await imageOfService()).toBe(pinned);
    await stack("51", "deploy", "--no-resolve-image");
    expect(await imageOfService()).toBe(typo);
  });

  async function runningImages(): Promise<readonly string[]> {
    const containers = await listContainers(testEngine, swarm.traces.nodeIds);
    return containers.map(({ Image }) => Image);
  }
});
