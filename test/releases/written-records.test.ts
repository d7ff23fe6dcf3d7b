// The samples show that this code reads what a release stored. These tests show that it writes the same names and
// labels, which older clients and managers read.
import { expect, test } from "vitest";
import * as containers from "../../packages/swarmd/src/shell/docker-api/containers/standalone/container-records.ts";
import * as volumes from "../../packages/swarmd/src/shell/docker-api/containers/standalone/volume-locations.ts";
import { openEmptyStore } from "./empty-store.ts";
import { leaseOf } from "./lease-of.ts";

const facts = {
  name: "Web^1",
  nodeId: "a",
  hostPorts: ["80/tcp", "53/udp"],
  volumes: ["Data"],
  bridgeIds: [],
  project: "shop",
};

test("the last of two concurrent deployments owns the record", async () => {
  const { client, stored } = openEmptyStore("swarmctl");
  const claim = (intent: number) => leaseOf(client, "Shop", intent).hold(async () => undefined);
  await Promise.all([claim(1), claim(2)]);
  // The SHA-256 digest of "2".
  const digest = "d4735e3a265e16eee03f59718b9b5d03019c07d8b6c51f90da3a666eec13ab35";
  expect(stored()).toEqual([
    ["swarmkit.ts.deployment", "swarmkit.ts.deployment.Shop", expect.objectContaining({ digest })],
  ]);
});

test("a container's record gets its ID label only when it is confirmed", async () => {
  const { client, stored } = openEmptyStore("swarmd");
  const create = () => containers.createRecord({ swarm: client } as never, facts);
  const record = await create();
  const names = ["swarmkit.ts.container", "swarmkit.ts.container/^Web^^1"];
  const labels = {
    name: "Web^1",
    node: "a",
    ports: "80/tcp,53/udp",
    volumes: "Data",
    bridges: "",
    project: "shop",
  };
  expect(stored()).toEqual([[...names, labels]]);
  await containers.confirmRecord(client, record, "id");
  expect(stored()).toEqual([[...names, { ...labels, container: "id" }]]);
  await expect(create()).rejects.toThrow('is already in use by container "id"');
  await containers.removeRecord(client, record);
  await containers.removeRecord(client, record);
  expect(stored()).toEqual([]);
});

test("a volume's location lists its nodes in the order of first use", async () => {
  const { client, stored } = openEmptyStore("swarmd");
  const names = ["swarmkit.ts.volume-location", "swarmkit.ts.volume-location/^Data"];
  for (const nodeId of ["b", "a", "b"]) await volumes.recordVolumes(client, { ...facts, nodeId });
  expect(stored()).toEqual([[...names, { nodes: "b,a", project: "shop" }]]);
  expect(await volumes.locateProject(client, "other")).toEqual([]);
  await volumes.forgetVolume(client, "Data", ["b"]);
  expect(stored()).toEqual([[...names, { nodes: "a", project: "shop" }]]);
  await volumes.forgetVolume(client, "Data", ["a"]);
  expect(stored()).toEqual([]);
});
