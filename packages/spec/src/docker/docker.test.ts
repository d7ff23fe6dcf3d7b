import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import type { TemplateValue } from "../template/template-values.ts";
import { writeJson } from "../template/write-json.ts";
import {
  toDockerNetwork,
  toDockerNode,
  toDockerSecret,
  toDockerService,
  toDockerSwarm,
  toDockerTask,
  toDockerVolume,
} from "./index.ts";

function make<Name extends keyof MessageTypes>(
  name: Name,
  parts: DeepPartial<MessageTypes[Name]>,
): MessageTypes[Name] {
  return getCodec(name).create(parts);
}

const toPlain = (value: TemplateValue): unknown => JSON.parse(writeJson(value));

const meta = {
  version: { index: 7 },
  createdAt: { seconds: 1_700_000_000, nanos: 120_000_000 },
  updatedAt: { seconds: 1_700_000_001, nanos: 0 },
};
const plainMeta = {
  Version: { Index: 7 },
  CreatedAt: "2023-11-14T22:13:20.12Z",
  UpdatedAt: "2023-11-14T22:13:21Z",
};

test("a service's JSON has the fields that are set, and those that clients require", () => {
  const service = make("Service", {
    id: "s1",
    meta,
    spec: { annotations: { name: "web" }, task: { container: { image: "i:1" } }, global: {} },
  });
  expect(toPlain(toDockerService(service))).toEqual({
    ID: "s1",
    ...plainMeta,
    Spec: {
      Name: "web",
      Labels: {},
      TaskTemplate: {
        ContainerSpec: { Image: "i:1", Isolation: "default" },
        ForceUpdate: 0,
        Runtime: "container",
      },
      Mode: { Global: {} },
    },
    Endpoint: { Spec: {} },
  });
});

test("newer container fields that older engines lack are converted", () => {
  const container = {
    image: "i:1",
    oomScoreAdj: 5,
    pidsLimit: 9,
    pullOptions: { registryAuth: "c2VjcmV0" },
    healthcheck: { startInterval: { seconds: 2, nanos: 0 } },
    privileges: {
      seccomp: { mode: "CUSTOM", profile: Uint8Array.of(123, 125) },
      apparmor: { mode: "DISABLED" },
      noNewPrivileges: true,
    },
    mounts: [
      {
        type: "TMPFS",
        target: "/t",
        tmpfsOptions: { sizeBytes: 64, mode: 0o1777, options: '[["exec"],["uid","12"]]' },
      },
      { type: "VOLUME", target: "/v", volumeOptions: { subpath: "a/b" } },
    ],
    secrets: [{ secretId: "x", secretName: "without a file" }],
    configs: [{ configId: "c", configName: "n", runtime: {} }],
  } as const;
  const task = make("Task", { id: "t1", spec: { container } });
  expect(toPlain(toDockerTask(task))).toMatchObject({
    Spec: {
      ContainerSpec: {
        Image: "i:1",
        OomScoreAdj: 5,
        Healthcheck: { StartInterval: 2e9 },
        Privileges: {
          CredentialSpec: null,
          SELinuxContext: null,
          Seccomp: { Mode: "custom", Profile: "e30=" },
          AppArmor: { Mode: "disabled" },
          NoNewPrivileges: true,
        },
        Mounts: [
          {
            Type: "tmpfs",
            TmpfsOptions: { SizeBytes: 64, Mode: 0o1777, Options: [["exec"], ["uid", "12"]] },
          },
          { Type: "volume", VolumeOptions: { Subpath: "a/b" } },
        ],
        Configs: [{ Runtime: {}, ConfigID: "c", ConfigName: "n" }],
      },
      Resources: { Limits: { Pids: 9 } },
    },
    Volumes: null,
  });
  const json = writeJson(toDockerTask(task));
  expect(json).not.toMatch(/c2VjcmV0|without a file|"Runtime":"/);
});

test("a service includes its task counts, and omits empty addresses", () => {
  const service = make("Service", {
    endpoint: { virtualIps: [{ networkId: "host" }, { networkId: "n", addr: "10.0.0.2/24" }] },
    updateStatus: { state: "ROLLBACK_PAUSED", startedAt: { seconds: 0, nanos: 0 }, message: "m" },
  });
  const status = make("ListServiceStatusesResponseServiceStatus", { desiredTasks: 2 });
  expect(toPlain(toDockerService(service, status))).toMatchObject({
    Endpoint: { VirtualIPs: [{ NetworkID: "n", Addr: "10.0.0.2/24" }] },
    ServiceStatus: { RunningTasks: 0, DesiredTasks: 2, CompletedTasks: 0 },
    UpdateStatus: { State: "rollback_paused", Message: "m" },
  });
});

test("integers beyond double precision keep all digits", () => {
  const limits = { memoryBytes: 2 ** 63, $exact: { memoryBytes: "9223372036854771712" } };
  const task = make("Task", { spec: { resources: { limits } } });
  const update = { delay: { seconds: 9_000_000_001, nanos: 1 } };
  const service = make("Service", { spec: { task: task.spec, update } });
  expect(writeJson(toDockerTask(task))).toContain('"MemoryBytes":9223372036854771712');
  expect(writeJson(toDockerService(service))).toContain('"Delay":9000000001000000001');
});

test("a plugin service includes its plugin spec", () => {
  const text = (field: number, value: string): readonly number[] => [
    field * 8 + 2,
    value.length,
    ...Buffer.from(value),
  ];
  const privilege = [...text(1, "network"), ...text(3, "host")];
  const value = Uint8Array.from([
    ...text(1, "disk"),
    ...text(2, "r/disk:1"),
    26,
    privilege.length,
    ...privilege,
    32,
    1,
    ...text(5, "A=1"),
  ]);
  const generic = { kind: "plugin", payload: { value } };
  expect(toPlain(toDockerService(make("Service", { spec: { task: { generic } } })))).toMatchObject({
    Spec: {
      TaskTemplate: {
        PluginSpec: {
          name: "disk",
          remote: "r/disk:1",
          privileges: [{ name: "network", value: ["host"] }],
          disabled: true,
          env: ["A=1"],
        },
        Runtime: "plugin",
      },
    },
  });
});

test("a node shows its desired role", () => {
  const node = make("Node", {
    role: "WORKER",
    spec: { desiredRole: "MANAGER", availability: "PAUSE" },
    description: {
      csiInfo: [{ pluginName: "p", nodeId: "x", accessibleTopology: { segments: { zone: "a" } } }],
    },
  });
  expect(toPlain(toDockerNode(node))).toMatchObject({
    Spec: { Labels: {}, Role: "manager", Availability: "pause" },
    Description: {
      Platform: {},
      CSIInfo: [{ PluginName: "p", NodeID: "x", AccessibleTopology: { Segments: { zone: "a" } } }],
    },
  });
});

test("a secret never shows its data", () => {
  const secret = make("Secret", {
    id: "s",
    spec: { data: Uint8Array.of(1), driver: { name: "d" } },
  });
  expect(toPlain(toDockerSecret(secret))).toMatchObject({
    Spec: { Labels: {}, Driver: { Name: "d" } },
  });
  expect(writeJson(toDockerSecret(secret))).not.toContain("Data");
});

test("an empty network has the same null fields as in Docker", () => {
  const network = make("Network", { id: "n", meta, spec: { annotations: { name: "back" } } });
  expect(toPlain(toDockerNetwork(network))).toEqual({
    Name: "back",
    Id: "n",
    Created: plainMeta.CreatedAt,
    Scope: "swarm",
    Driver: "",
    EnableIPv4: true,
    EnableIPv6: false,
    IPAM: { Driver: "", Options: null, Config: null },
    Internal: false,
    Attachable: false,
    Ingress: false,
    ConfigFrom: { Network: "" },
    ConfigOnly: false,
    Containers: null,
    Options: null,
    Labels: null,
  });
});

test("a cluster volume is converted to Docker's JSON", () => {
  const volume = make("Volume", {
    id: "v1",
    meta,
    spec: {
      annotations: { name: "data", labels: { a: "b" } },
      group: "g",
      driver: { name: "disks", options: { type: "fast" } },
      accessMode: { scope: "MULTI_NODE", sharing: "ONE_WRITER", mount: { fsType: "ext4" } },
      secrets: [{ key: "k", secret: "s" }],
      AccessibilityRequirements: { requisite: [{ segments: { zone: "a" } }] },
      capacityRange: { requiredBytes: 5 },
      availability: "DRAIN",
    },
    publishStatus: [
      { nodeId: "n1", state: "PENDING_UNPUBLISH" },
      { nodeId: "n2", state: "PENDING_NODE_UNPUBLISH", publishContext: { disk: "1" } },
    ],
    volumeInfo: { capacityBytes: 6, volumeId: "disk-1" },
  });
  expect(toPlain(toDockerVolume(volume))).toEqual({
    ClusterVolume: {
      ID: "v1",
      ...plainMeta,
      Spec: {
        Group: "g",
        AccessMode: { Scope: "multi", Sharing: "onewriter", MountVolume: { FsType: "ext4" } },
        AccessibilityRequirements: { Requisite: [{ Segments: { zone: "a" } }] },
        CapacityRange: { RequiredBytes: 5, LimitBytes: 0 },
        Secrets: [{ Key: "k", Secret: "s" }],
        Availability: "drain",
      },
      PublishStatus: [
        { NodeID: "n1", State: "pending-controller-unpublish" },
        { NodeID: "n2", State: "pending-node-unpublish", PublishContext: { disk: "1" } },
      ],
      Info: { CapacityBytes: 6, VolumeID: "disk-1" },
    },
    CreatedAt: "2023-11-14 22:13:20.12 +0000 UTC",
    Driver: "disks",
    Labels: { a: "b" },
    Mountpoint: "",
    Name: "data",
    Options: { type: "fast" },
    Scope: "global",
  });
});

test("a swarm shows its join tokens, but no key", () => {
  const caCert = Buffer.from("a root");
  const cluster = make("Cluster", {
    id: "c",
    spec: {
      caConfig: {
        externalCas: [{ url: "https://ca.example", caCert }],
        signingCaKey: Buffer.from("private"),
        forceRotate: 3,
      },
      taskDefaults: { logDriver: { name: "local" } },
    },
    rootCa: {
      caCert,
      caKey: Buffer.from("private"),
      joinTokens: { worker: "w", manager: "m" },
      rootRotation: { caKey: Buffer.from("private") },
    },
    defaultAddressPool: ["10.1.0.0/16"],
  });
  expect(toPlain(toDockerSwarm(cluster))).toMatchObject({
    Spec: {
      CAConfig: {
        ExternalCAs: [{ Protocol: "cfssl", URL: "https://ca.example", CACert: "a root" }],
        ForceRotate: 3,
      },
      TaskDefaults: {},
    },
    TLSInfo: { TrustRoot: "a root" },
    RootRotationInProgress: true,
    DefaultAddrPool: ["10.1.0.0/16"],
    SubnetSize: 24,
    DataPathPort: 4789,
    JoinTokens: { Worker: "w", Manager: "m" },
  });
  expect(writeJson(toDockerSwarm(cluster))).not.toMatch(/private|cHJpdmF0ZQ/);
});
