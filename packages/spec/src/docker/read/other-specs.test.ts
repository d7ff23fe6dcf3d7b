// What clients send of all but services.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import type { Parsed } from "../../template/parsed.ts";
import { writeJson } from "../../template/write-json.ts";
import { toDockerNetwork } from "../network.ts";
import { toSwarmSpec } from "../swarm.ts";
import type { JsonValue } from "./json-value.ts";
import { readNetworkSpec } from "./network-spec.ts";
import { readNodeSpec } from "./node-spec.ts";
import { parseJson } from "./parse-json.ts";
import { readSecretSpec } from "./secret-and-config-spec.ts";
import { readSwarmSpec } from "./swarm-spec.ts";
import { readVolumeSpec } from "./volume-spec.ts";

const newest = { apiVersion: 51 };

function toJson(body: unknown): JsonValue {
  const json = parseJson(JSON.stringify(body));
  return json.ok ? json.value : null;
}

function create<Name extends keyof MessageTypes>(
  name: Name,
  result: Parsed<DeepPartial<MessageTypes[Name]>>,
): MessageTypes[Name] {
  if (!result.ok) throw new Error(result.message);
  return getCodec(name).create(result.value);
}

test("a node update keeps the fields that only managers set", () => {
  const stored = getCodec("NodeSpec").create({ membership: "ACCEPTED", desiredRole: "WORKER" });
  const body = { Id: "x", Version: {}, Role: "Manager", Availability: "drain", Labels: null };
  expect(create("NodeSpec", readNodeSpec(toJson(body), { ...newest, stored }))).toEqual({
    ...stored,
    desiredRole: "MANAGER",
    availability: "DRAIN",
  });
});

test("a secret keeps its data when only labels are given", () => {
  const data = Uint8Array.of(1);
  const stored = getCodec("SecretSpec").create({ annotations: { name: "s" }, data });
  const body = { Name: "s", Labels: { a: "b" } };
  expect(create("SecretSpec", readSecretSpec(toJson(body), { ...newest, stored }))).toEqual(
    getCodec("SecretSpec").create({ annotations: { name: "s", labels: { a: "b" } }, data }),
  );
});

test("a network spec is parsed", () => {
  const body = {
    Name: "n",
    Driver: "overlay",
    Attachable: true,
    ConfigFrom: null,
    IPAM: { Driver: "", Options: {}, Config: [{ Subnet: "10.1.0.0/16" }] },
  };
  expect(create("NetworkSpec", readNetworkSpec(toJson(body), newest))).toEqual(
    getCodec("NetworkSpec").create({
      annotations: { name: "n" },
      driverConfig: { name: "overlay" },
      attachable: true,
      ipam: { driver: { name: "default" }, configs: [{ subnet: "10.1.0.0/16" }] },
    }),
  );
});

test("a volume update changes only the availability", () => {
  const body = {
    Name: "v",
    Driver: "csi",
    DriverOpts: { a: "b" },
    ClusterVolumeSpec: {
      Group: "g",
      AccessMode: { Scope: "multi", Sharing: "onewriter", MountVolume: { FsType: "ext4" } },
      CapacityRange: { RequiredBytes: 5, LimitBytes: 0 },
      Secrets: [{ Key: "k", Secret: "s" }],
    },
  };
  const stored = create("VolumeSpec", readVolumeSpec(toJson(body), newest));
  expect(stored).toEqual(
    getCodec("VolumeSpec").create({
      annotations: { name: "v" },
      driver: { name: "csi", options: { a: "b" } },
      group: "g",
      accessMode: { scope: "MULTI_NODE", sharing: "ONE_WRITER", mount: { fsType: "ext4" } },
      capacityRange: { requiredBytes: 5 },
      secrets: [{ key: "k", secret: "s" }],
    }),
  );
  const change = { Spec: { Availability: "drain", Group: "x" } };
  expect(create("VolumeSpec", readVolumeSpec(toJson(change), { ...newest, stored }))).toEqual({
    ...stored,
    availability: "DRAIN",
  });
});

describe("a swarm", () => {
  const certificate = { signingCaCert: Uint8Array.of(1), signingCaKey: Uint8Array.of(2) };
  const stored = getCodec("ClusterSpec").create({
    annotations: { name: "default" },
    raft: { snapshotInterval: 10_000, electionTick: 10 },
    caConfig: { ...certificate, forceRotate: 1 },
    taskDefaults: { logDriver: { name: "local" } },
  });
  const shown = JSON.parse(writeJson(toSwarmSpec(stored)));
  const change = (body: object): DeepPartial<MessageTypes["ClusterSpec"]> =>
    create("ClusterSpec", readSwarmSpec(toJson({ ...shown, ...body }), { ...newest, stored }));

  test("unsets the fields that an update omits, if Docker's API has them", () => {
    const { raft, taskDefaults } = change({ Raft: { SnapshotInterval: 5 } });
    expect(raft).toMatchObject({ snapshotInterval: 5, electionTick: 0 });
    expect(taskDefaults).toEqual(stored.taskDefaults);
  });

  test("gets a generated root CA when ForceRotate has no signing certificate", () => {
    expect(change({ Labels: { a: "b" } }).caConfig).toEqual(stored.caConfig);
    const none = { signingCaCert: new Uint8Array(), signingCaKey: new Uint8Array() };
    expect(change({ CAConfig: { ForceRotate: 2 } }).caConfig).toMatchObject({
      ...none,
      forceRotate: 2,
    });
  });
});

test.each([true, false])("a network keeps EnableIPv4=%s", (EnableIPv4) => {
  const body = toJson({ Name: "n", EnableIPv4, EnableIPv6: true });
  const spec = create("NetworkSpec", readNetworkSpec(body, newest));
  const shown = writeJson(toDockerNetwork(getCodec("Network").create({ spec })));
  expect(JSON.parse(shown)).toMatchObject({ EnableIPv4 });
});
