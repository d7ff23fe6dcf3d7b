import { getCodec } from "@swarmkit/proto";
import { describe, expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { refuse } from "../lib/outcome.ts";

describe("an empty store", () => {
  const api = new ControlCaller();

  test("lists nothing", () => {
    expect([
      api.resultOf("ListNetworks", {}),
      api.resultOf("ListSecrets", {}),
      api.resultOf("ListConfigs", {}),
      api.resultOf("ListResources", {}),
      api.resultOf("ListVolumes", {}),
    ]).toEqual([
      { networks: [] },
      { secrets: [] },
      { configs: [] },
      { resources: [] },
      { volumes: [] },
    ]);
  });

  test("finds nothing, and requires an ID", () => {
    expect([
      api.call("GetNetwork", { networkId: "x" }),
      api.call("GetNetwork", { name: "x" }),
      api.call("GetSecret", { secretId: "x" }),
      api.call("GetConfig", { configId: "x" }),
      api.call("GetExtension", { extensionId: "x" }),
      api.call("GetResource", { resourceId: "x" }),
      api.call("GetVolume", { volumeId: "x" }),
    ]).toEqual(
      ["network", "network", "secret", "config", "extension", "resource", "volume"].map((kind) =>
        refuse("not-found", `${kind} x not found`),
      ),
    );
    expect([
      api.call("GetNetwork", {}),
      api.call("GetSecret", {}),
      api.call("GetConfig", {}),
      api.call("GetResource", {}),
    ]).toEqual(
      ["invalid argument", "secret ID must be provided", "config ID must be provided"]
        .concat("resource ID must be present")
        .map((message) => refuse("invalid-argument", message)),
    );
  });
});

describe("objects imported from SwarmKit", () => {
  test("networks are found by name, and volumes and resources by their own filters", () => {
    const annotations = { name: "net" };
    const api = new ControlCaller()
      .add("network", getCodec("Network").create({ id: "n", spec: { annotations } }))
      .add(
        "volume",
        getCodec("Volume").create({
          id: "v",
          spec: { annotations, group: "g", driver: { name: "d" } },
        }),
      )
      .add("extension", getCodec("Extension").create({ id: "e", annotations: { name: "kind" } }))
      .add("resource", getCodec("Resource").create({ id: "r", kind: "kind", annotations }));
    const volumes = (filters: object) => api.resultOf("ListVolumes", { filters }).volumes.length;
    const resources = (kind: string) =>
      api.resultOf("ListResources", { filters: { kind } }).resources.length;
    expect(api.resultOf("GetNetwork", { name: "NET" }).network?.id).toBe("n");
    expect([volumes({ groups: ["g"], drivers: ["d"] }), volumes({ drivers: ["x"] })]).toEqual([
      1, 0,
    ]);
    expect([resources(""), resources("kind"), resources("other")]).toEqual([1, 1, 0]);
  });
});
