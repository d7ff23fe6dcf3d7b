// What clients send of services, and what updates of theirs leave as it is.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import type { Parsed } from "../../template/parsed.ts";
import { writeJson } from "../../template/write-json.ts";
import { toServiceSpec } from "../service-spec.ts";
import type { JsonValue } from "./json-value.ts";
import { parseJson } from "./parse-json.ts";
import { readServiceSpec } from "./service-spec.ts";

const newest = { apiVersion: 51 };

function toJson(body: unknown): JsonValue {
  const json = parseJson(JSON.stringify(body));
  return json.ok ? json.value : null;
}

function create(result: Parsed<DeepPartial<ServiceSpec>>): ServiceSpec {
  if (!result.ok) throw new Error(result.message);
  return getCodec("ServiceSpec").create(result.value);
}

const service = (parts: DeepPartial<ServiceSpec>): ServiceSpec =>
  getCodec("ServiceSpec").create(parts);

/** An update by a client that changes the JSON that it was shown. */
function update(
  stored: ServiceSpec,
  // biome-ignore lint/suspicious/noExplicitAny: clients see no types either
  change: (json: any) => void,
  apiVersion = 51,
): ServiceSpec {
  const json = JSON.parse(writeJson(toServiceSpec(stored)));
  change(json);
  return create(readServiceSpec(toJson(json), { apiVersion, stored }));
}

test("the request of `docker service create` is parsed", () => {
  const body = {
    Name: "web",
    Labels: {},
    TaskTemplate: {
      ContainerSpec: {
        Image: "i:1",
        Init: false,
        DNSConfig: {},
        StopGracePeriod: 1_500_000_000,
        Secrets: [
          { File: { Name: "k", UID: "0", GID: "0", Mode: 292 }, SecretID: "s", SecretName: "k" },
        ],
        Mounts: [{ Type: "tmpfs", Target: "/t", TmpfsOptions: { Options: [["noexec"]] } }],
      },
      Resources: { Limits: { Pids: 5 }, Reservations: {} },
      Placement: { Platforms: [{ Architecture: "amd64", OS: "linux" }] },
      Networks: [{ Target: "n" }],
      ForceUpdate: 0,
    },
    Mode: { Replicated: {} },
    EndpointSpec: {
      Mode: "vip",
      Ports: [{ Protocol: "udp", TargetPort: 53, PublishMode: "host" }],
    },
  };
  expect(create(readServiceSpec(toJson(body), newest))).toEqual(
    service({
      annotations: { name: "web" },
      task: {
        container: {
          image: "i:1",
          init: { value: false },
          dnsConfig: {},
          stopGracePeriod: { seconds: 1, nanos: 500_000_000 },
          secrets: [
            {
              secretId: "s",
              secretName: "k",
              file: { name: "k", uid: "0", gid: "0", mode: 0o444 },
            },
          ],
          mounts: [{ type: "TMPFS", target: "/t", tmpfsOptions: { options: '[["noexec"]]' } }],
          pidsLimit: 5,
        },
        resources: { limits: {}, reservations: {} },
        placement: { platforms: [{ architecture: "amd64", os: "linux" }] },
        networks: [{ target: "n" }],
      },
      replicated: { replicas: 1 },
      endpoint: { ports: [{ protocol: "UDP", targetPort: 53, publishMode: "HOST" }] },
    }),
  );
});

test("an old client's Networks is read, and fields newer than its API version are ignored", () => {
  const body = {
    TaskTemplate: { ContainerSpec: { Image: "i", CapabilityAdd: ["CAP_CHOWN"], OomScoreAdj: 5 } },
    Networks: [{ Target: "n" }],
    Mode: { GlobalJob: {} },
  };
  const read = (apiVersion: number): ServiceSpec =>
    create(readServiceSpec(toJson(body), { apiVersion }));
  expect(read(40)).toEqual(
    service({
      task: { container: { image: "i" }, networks: [{ target: "n" }] },
      replicated: { replicas: 1 },
    }),
  );
  const container = { image: "i", capabilityAdd: ["CAP_CHOWN"] };
  expect(read(45)).toEqual(service({ task: { container }, globalJob: {} }));
  expect(read(46).task.container?.oomScoreAdj).toBe(5);
});

describe("an update preserves", () => {
  const container = {
    image: "i",
    pullOptions: { registryAuth: "c2VjcmV0" },
    secrets: [{ secretId: "hidden" }, { secretId: "a", file: { name: "a" } }],
    mounts: [{ type: "VOLUME", target: "/v", source: "v", consistency: "CACHED" }],
    healthcheck: { retries: 3 },
  } as const;
  const stored = service({
    task: { container, resourceReferences: [{ resourceId: "r" }] },
    replicatedJob: { maxConcurrent: 2, totalCompletions: 4 },
  });

  test("fields that Docker's API lacks", () => {
    const updated = update(stored, ({ TaskTemplate: { ContainerSpec: spec } }) => {
      spec.Secrets = [{ File: { Name: "b" }, SecretID: "b" }];
      spec.Mounts[0].ReadOnly = true;
      spec.Healthcheck.Retries = 4;
    });
    const { task } = stored;
    expect(updated).toEqual(
      service({
        ...stored,
        task: {
          ...task,
          container: {
            ...container,
            secrets: [{ secretId: "b", file: { name: "b" } }, { secretId: "hidden" }],
            mounts: [{ ...container.mounts[0], readonly: true }],
            healthcheck: { retries: 4 },
          },
        },
      }),
    );
  });

  test("job mode for a client without job support, unless it sets replicas", () => {
    const renamed = update(stored, (json) => Object.assign(json, { Labels: { a: "b" } }), 40);
    expect(renamed).toMatchObject({ replicatedJob: stored.replicatedJob, replicated: undefined });
    const scaled = update(
      stored,
      (json) => Object.assign(json, { Mode: { Replicated: { Replicas: 3 } } }),
      40,
    );
    expect(scaled).toMatchObject({ replicated: { replicas: 3 }, replicatedJob: undefined });
  });

  test("networks by moving them from the deprecated field to the task", () => {
    const old = service({ task: { container: {} }, networks: [{ target: "n", addresses: ["x"] }] });
    const [network] = old.networks;
    const more = update(old, ({ TaskTemplate: task }) => task.Networks.push({ Target: "m" }));
    expect(more).toMatchObject({ networks: [], task: { networks: [network, { target: "m" }] } });
    const none = update(old, ({ TaskTemplate: task }) => Object.assign(task, { Networks: [] }));
    expect(none).toMatchObject({ networks: [], task: { networks: [] } });
  });

  test("a stored unknown enum value, but rejects a new one", () => {
    const odd = service({
      task: { container: {}, restart: { condition: "#9" as "ANY", maxAttempts: 1 } },
    });
    const change = ({ TaskTemplate: task }: { TaskTemplate: { RestartPolicy: object } }): void => {
      Object.assign(task.RestartPolicy, { MaxAttempts: 2 });
    };
    expect(update(odd, change).task.restart).toMatchObject({ condition: "#9", maxAttempts: 2 });
    expect(() =>
      update(odd, (json) => Object.assign(json.TaskTemplate.RestartPolicy, { Condition: "#8" })),
    ).toThrow('invalid RestartCondition: "#8"');
  });

  test("integers beyond double precision", () => {
    const limits = {
      memoryBytes: 2 ** 63,
      nanoCpus: 5,
      $exact: { memoryBytes: "9223372036854771712" },
    };
    const large = service({ task: { container: {}, resources: { limits } } });
    const change = (Limits: object) => (json: { TaskTemplate: object }) =>
      void Object.assign(json.TaskTemplate, { Resources: { Limits } });
    expect(update(large, change({ NanoCPUs: 5, MemoryBytes: 7 })).task.resources?.limits).toEqual({
      ...large.task.resources?.limits,
      memoryBytes: 7,
      $exact: undefined,
    });
  });
});

test("an update keeps the order of mounts and ulimits, which Docker's client sorts", () => {
  const mounts = ["/c", "/a", "/b"].map((target) => ({ type: "TMPFS", target }) as const);
  const ulimits = ["nproc", "nofile"].map((name) => ({ name, soft: 1, hard: 2 }));
  const stored = service({ task: { container: { image: "i", mounts, ulimits } } });
  const sorted = update(stored, ({ TaskTemplate: { ContainerSpec } }) => {
    ContainerSpec.Mounts.reverse();
    ContainerSpec.Ulimits.reverse();
  });
  expect(sorted).toEqual(stored);
});
