// Tests the digests and signatures of a pod's images, with real cosign and a real registry. The tests run in order.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import { listMembers } from "../../packages/spec/src/pods/index.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { Cosign, signingFlags } from "../lib/servers/cosign.ts";
import { type DockerRegistry, startDockerRegistry } from "../lib/servers/docker-registry.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload } from "../lib/swarm/workload.ts";

const title = "signed pods";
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

beforeAll(async () => {
  if (!isPossible) return;
  registry = await startDockerRegistry();
  process.env["DOCKER_CONFIG"] = registry.loginDir;
  swarm = await TestSwarm.start(await dockerWorkload(testEngine), 0);
  cosign = await Cosign.prepare(registry.loginDir);
  await cosign.mustRun("generate-key-pair", "--output-key-prefix", "ours");
  await swarm.local.mustCtl("cluster", "update", "--signature-keys", keyOf("ours"));
});

afterAll(async () => {
  await swarm?.destroy();
  await registry?.stop();
});

describe.runIf(isPossible)("in a pod", () => {
  const names = ["pod-main", "pod-init", "pod-side"];
  const deploy = (...flags: string[]) => {
    const [main, init, side] = names.map((name) => `${registry.address}/${name}:1`);
    const steps = [{ image: init, command: ["true"] }, { command: ["true"] }];
    const services = {
      app: {
        image: main,
        network_mode: "none",
        pre_start: steps.map((step) => ({ ...step, per_replica: true })),
        deploy: { update_config: { monitor: "1ms" } },
      },
      side: { image: side, command: ["sleep", "1000"], network_mode: "service:app" },
    };
    const path = join(registry.loginDir, "pod.json");
    writeFileSync(path, JSON.stringify({ services }));
    return swarm.local.ctl("stack", "deploy", "pod", "-c", path, ...flags);
  };
  const inspect = async () =>
    JSON.parse(await swarm.local.mustCtl("service", "inspect", "pod_app", "--format", "json"));

  test("every image is pinned and must be signed", async () => {
    const images = [];
    for (const name of names) images.push(await push(name, name === "pod-main" ? 0 : 1));
    for (const image of images) {
      expect((await deploy("--with-registry-auth")).stderr).toContain(`${image} was rejected`);
      await cosign.mustRun("sign", "--yes", "--key", "ours.key", ...signingFlags.bundle, image);
    }
    expect(await deploy("--with-registry-auth")).toMatchObject({ status: 0 });
    const members = listMembers(
      getCodec("TaskSpec").create({
        container: { labels: (await inspect()).spec.task.container.labels },
      }),
    );
    expect(members.map(({ spec }) => label in spec.container.labels)).toEqual([
      true,
      true,
      false,
      true,
    ]);
  });

  test.each(["always", "changed", "never"])("--resolve-image %s changes nothing", async (mode) => {
    const { spec, specVersion } = await inspect();
    for (const flags of [[], ["--with-registry-auth"]]) {
      expect(await deploy("--resolve-image", mode, ...flags)).toMatchObject({ status: 0 });
      expect(await inspect()).toMatchObject({ spec, specVersion });
    }
  });
});
