import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, VolumeSpec } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aVolume } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { refuse } from "../lib/outcome.ts";

const aSpec = (spec: DeepPartial<VolumeSpec> = {}): DeepPartial<VolumeSpec> => ({
  annotations: { name: "data" },
  driver: { name: "disks" },
  accessMode: { mount: {} },
  ...spec,
});

const invalid = (why: string) => refuse("invalid-argument", why);

test("a volume is created, found, listed by every filter, and marked for deletion", () => {
  const api = new ControlCaller();
  const labels = { tier: "db" };
  const spec = aSpec({ annotations: { name: "data", labels }, group: "fast" });
  const { volume } = api.resultOf("CreateVolume", { spec });
  expect(volume).toMatchObject({ id: "id-1", spec: { group: "fast" }, publishStatus: [] });
  expect(volume?.meta.version.index).toBe(1);
  expect(api.resultOf("GetVolume", { volumeId: "id-1" }).volume).toEqual(volume);
  const count = (filters: object) => api.resultOf("ListVolumes", { filters }).volumes.length;
  const all = { names: ["data"], idPrefixes: ["id"], namePrefixes: ["d"], labels };
  expect([
    count({ ...all, groups: ["fast", "slow"], drivers: ["disks"] }),
    count({ names: ["date"] }),
    count({ idPrefixes: ["x"] }),
    count({ namePrefixes: ["x"] }),
    count({ labels: { tier: "web" } }),
    count({ groups: ["slow"] }),
    count({ drivers: ["tapes"] }),
  ]).toEqual([1, 0, 0, 0, 0, 0, 0]);
  api.resultOf("RemoveVolume", { volumeId: "id-1" });
  expect(api.resultOf("GetVolume", { volumeId: "id-1" }).volume?.pendingDelete).toBe(true);
});

test("a volume needs a driver, a name, an access mode and its secrets", () => {
  const driven = { id: "s4", spec: { annotations: { name: "driven" }, driver: { name: "vault" } } };
  const api = new ControlCaller().add(
    "secret",
    getCodec("Secret").create({ id: "s1" }),
    getCodec("Secret").create(driven),
  );
  const create = (spec: DeepPartial<VolumeSpec>) => api.call("CreateVolume", { spec });
  const secrets = ["s1", "s2", "s3"].map((secret) => ({ key: "password", secret }));
  expect([
    api.call("CreateVolume", {}),
    create({ annotations: { name: "data" } }),
    create(aSpec({ driver: { name: "" } })),
    create(aSpec({ annotations: { name: "" } })),
    create({ annotations: { name: "data" }, driver: { name: "disks" } }),
    create(aSpec({ accessMode: { scope: "MULTI_NODE" } })),
    create(aSpec({ secrets })),
    create(aSpec({ secrets: secrets.slice(0, 2) })),
    create(aSpec({ secrets: [{ key: "password", secret: "s4" }] })),
  ]).toEqual([
    invalid("spec must not be nil"),
    invalid("driver must be specified"),
    invalid("driver must be specified"),
    invalid("meta: name must be provided"),
    invalid("AccessMode must not be nil"),
    invalid("Volume AccessMode must specify either Mount or Block access type"),
    invalid("secrets not found: s2, s3"),
    invalid("secret not found: s2"),
    invalid(
      "secret s4 uses a secret driver, which only tasks support; use a secret whose data is stored in the swarm",
    ),
  ]);
  expect(create(aSpec({ secrets: secrets.slice(0, 1) })).ok).toBe(true);
  expect(create(aSpec())).toEqual(refuse("already-exists", "volume data already exists"));
});

describe("updating a volume", () => {
  const volume = aVolume({ spec: { group: "fast" } });
  const { spec } = volume;
  const update = (change: DeepPartial<VolumeSpec>, version = 1) =>
    new ControlCaller().add("volume", volume).call("UpdateVolume", {
      volumeId: volume.id,
      volumeVersion: { index: version },
      spec: { ...spec, ...change },
    });

  test("changes its labels and its availability", () => {
    const annotations = { name: "data", labels: { tier: "db" } };
    expect(update({ annotations, availability: "DRAIN" })).toMatchObject({
      ok: true,
      value: { volume: { spec: { ...spec, annotations, availability: "DRAIN" } } },
    });
  });

  test.each<[string, DeepPartial<VolumeSpec>]>([
    ["Name", { annotations: { name: "date" } }],
    ["Group", { group: "slow" }],
    ["AccessibilityRequirements", { AccessibilityRequirements: { requisite: [{}] } }],
    ["Driver", { driver: { name: "tapes" } }],
    ["AccessMode", { accessMode: { block: {} } }],
    ["Secrets", { secrets: [{ key: "k", secret: "s" }] }],
    ["CapacityRange", { capacityRange: { limitBytes: 1 } }],
  ])("never changes its %s", (part, change) => {
    expect(update(change)).toEqual(invalid(`${part} cannot be updated`));
  });

  test("requires an ID, a spec and the latest version of an existing volume", () => {
    const api = new ControlCaller();
    const volumeVersion = { index: 1 };
    expect([
      api.call("UpdateVolume", {}),
      api.call("UpdateVolume", { volumeId: "x" }),
      api.call("UpdateVolume", { volumeId: "x", spec }),
      api.call("UpdateVolume", { volumeId: "x", spec, volumeVersion }),
      update({}, 7),
    ]).toEqual([
      invalid("VolumeID must not be empty"),
      invalid("Spec must not be empty"),
      invalid("VolumeVersion must not be empty"),
      refuse("not-found", "volume x not found"),
      refuse("unknown", "update out of sequence"),
    ]);
  });
});

test("a volume that is published to a node can be removed only by force", () => {
  const volume = aVolume({ publishStatus: [{ nodeId: "node-1", state: "PUBLISHED" }] });
  const api = new ControlCaller().add("volume", volume);
  const volumeId = volume.id;
  expect(api.call("RemoveVolume", { volumeId })).toEqual(
    refuse("failed-precondition", "volume is still in use"),
  );
  api.resultOf("RemoveVolume", { volumeId, force: true });
  expect(api.call("RemoveVolume", { volumeId })).toEqual(
    refuse("not-found", "volume volume-1 not found"),
  );
});
