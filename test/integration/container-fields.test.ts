// Checks every container spec field against the engine's inspect output for a real container. One container covers
// nearly all fields. test/README.md maps the fields to these tests, and a tidy test checks that list.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { DeepPartial, TaskSpec } from "../../packages/proto/gen/types.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { DockerExecutor } from "../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import type { Controller, TaskFile } from "../../packages/swarmd/src/shell/worker/executor/port.ts";
import { aNode } from "../../packages/swarmd/src/testing/builders.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { PrivateRegistry } from "../lib/servers/private-registry.ts";
import { anEngineTask } from "../lib/specs/engine-task.ts";
import { type ContainerField, everyField } from "../lib/specs/every-field.ts";

const title = "container spec fields";
const nodeId = "node-fields-test";
const unaborted = new AbortController().signal;

/** What inspection shows of each. */
const seen: Readonly<Record<ContainerField, object>> = {
  image: { Config: { Image: "swarmkit-test:latest" } },
  labels: { Config: { Labels: { tier: "front" } } },
  command: { Config: { Entrypoint: ["sh", "-c"] } },
  args: { Config: { Cmd: ["trap 'exit 143' TERM; sleep 1000 & wait"] } },
  env: { Config: { Env: expect.arrayContaining(["COLOUR=red", "EMPTY="]) } },
  dir: { Config: { WorkingDir: "/tmp" } },
  user: { Config: { User: "1000:33" } },
  mounts: {
    Mounts: expect.arrayContaining([
      expect.objectContaining({ Destination: "/bind", RW: false, Propagation: "private" }),
      expect.objectContaining({ Destination: "/volume", Name: "fields-of-a-driver", RW: true }),
      expect.objectContaining({ Destination: "/anonymous", Type: "volume", Driver: "local" }),
      expect.objectContaining({ Destination: "/memory", Type: "tmpfs" }),
    ]),
    HostConfig: { Tmpfs: { "/programs": "exec" } },
  },
  stopGracePeriod: { Config: { StopTimeout: 3 } },
  groups: { HostConfig: { GroupAdd: ["1001"] } },
  secrets: { Mounts: expect.arrayContaining([aFileAt("/run/secrets/key")]) },
  tty: { Config: { Tty: true } },
  hostname: { Config: { Hostname: "box" } },
  dnsConfig: {
    HostConfig: { Dns: ["192.0.2.53"], DnsSearch: ["example.org"], DnsOptions: ["ndots:3"] },
  },
  healthcheck: {
    Config: {
      Healthcheck: {
        Test: ["CMD", "true"],
        Interval: 1e9,
        Timeout: 2e9,
        Retries: 4,
        StartPeriod: 5e9,
      },
    },
    State: { Health: { Status: "healthy" } },
  },
  hosts: { HostConfig: { ExtraHosts: ["db:192.0.2.1", "six:2001:db8::1"] } },
  openStdin: { Config: { OpenStdin: true } },
  readOnly: { HostConfig: { ReadonlyRootfs: true } },
  stopSignal: { Config: { StopSignal: "SIGINT" } },
  configs: { Mounts: expect.arrayContaining([aFileAt("/etc/site.conf")]) },
  privileges: {
    HostConfig: {
      SecurityOpt: [
        "label=disable",
        'seccomp={"defaultAction":"SCMP_ACT_ALLOW"}',
        "apparmor=unconfined",
        "no-new-privileges=true",
      ],
    },
  },
  init: { HostConfig: { Init: true } },
  pidsLimit: { HostConfig: { PidsLimit: 50 } },
  sysctls: { HostConfig: { Sysctls: { "net.ipv4.ip_forward": "0" } } },
  capabilityAdd: { HostConfig: { CapAdd: ["CAP_NET_ADMIN"] } },
  capabilityDrop: { HostConfig: { CapDrop: ["CAP_CHOWN"] } },
  ulimits: { HostConfig: { Ulimits: [{ Name: "nofile", Soft: 100, Hard: 200 }] } },
  oomScoreAdj: { HostConfig: { OomScoreAdj: 500 } },
};

describe.runIf(hasEngineFor(title))(title, () => {
  const executor = new DockerExecutor({
    socketPath: testEngine,
    clock: systemClock,
    log: silentLogger,
  });
  const controllers: Controller[] = [];
  let info: object;

  /** Prepares a task; what was prepared is removed at the end. */
  async function prepare(
    id: string,
    spec: DeepPartial<TaskSpec>,
    files: readonly TaskFile[] = [],
  ): Promise<Controller> {
    const logDriver = { name: "json-file", options: { "max-size": "1m" } };
    const gpu = { namedResourceSpec: { kind: "gpu", value: "uuid-1" } };
    const task = anEngineTask({ id, nodeId, spec, logDriver, assignedGenericResources: [gpu] });
    const controller = executor.controller(task);
    controllers.push(controller);
    await controller.prepare(unaborted, files);
    return controller;
  }

  async function inspect(controller: Controller): Promise<object> {
    const status = await controller.containerStatus();
    const path = `/containers/${status?.containerId}/json`;
    return JSON.parse(await callEngine(testEngine, { method: "GET", path }));
  }

  beforeAll(async () => {
    await ensureTestImage(testEngine);
    await executor.configure(aNode({ id: nodeId }));
    const resources = {
      limits: { nanoCpus: 5e8, memoryBytes: 2 ** 26 },
      swapBytes: { value: 2 ** 20 },
    };
    const file = { data: Buffer.from("hush"), uid: 0, gid: 0, mode: 0o444 };
    const paths = ["/run/secrets/key", "/etc/site.conf"];
    const files = paths.map((path) => ({ ...file, path }));
    const controller = await prepare("fields", { container: everyField, resources }, files);
    await controller.start(unaborted);
    info = await inspect(controller);
  });
  afterAll(async () => {
    for (const controller of controllers) await controller.remove(unaborted);
    await executor.close();
    await callEngine(testEngine, { method: "DELETE", path: "/volumes/fields-of-a-driver" });
  });

  test.each(Object.entries(seen))("%s", (_, expected) => {
    expect(info).toMatchObject(expected);
  });

  test("applies the task's resources, log driver and generic resources", () => {
    expect(info).toMatchObject({
      Config: { Env: expect.arrayContaining(["DOCKER_RESOURCE_GPU=uuid-1"]) },
      HostConfig: {
        Memory: 2 ** 26,
        MemorySwap: 2 ** 26 + 2 ** 20,
        NanoCpus: 5e8,
        LogConfig: { Type: "json-file", Config: { "max-size": "1m" } },
      },
    });
  });

  test("pullOptions authenticate a pull by digest", async () => {
    const registry = await PrivateRegistry.start();
    try {
      const { image: name, credentials } = registry;
      const stranger = prepare("stranger", { container: { image: name } });
      await expect(stranger).rejects.toThrow(/pulling it failed: .*no basic auth credentials/);
      const pullOptions = { registryAuth: credentials };
      const puller = await prepare("puller", { container: { image: name, pullOptions } });
      expect(await inspect(puller)).toMatchObject({ Config: { Image: name, Cmd: ["/private"] } });
    } finally {
      await registry.stop();
    }
  });

  test("isolation is rejected as Windows-only", async () => {
    const { image } = everyField;
    const spec = { container: { image, isolation: "ISOLATION_HYPERV" } } as const;
    await expect(prepare("windows", spec)).rejects.toThrow("isolation modes require Windows");
  });
});

function aFileAt(path: string): unknown {
  return expect.objectContaining({ Type: "bind", Destination: path, RW: false });
}
