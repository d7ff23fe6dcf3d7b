import { policyTables } from "@swarmkit/spec/policies";
import { expect, onTestFinished, test } from "vitest";
import { findRecord } from "../../../core/records/records.ts";
import { warningRecords } from "../../../core/records/warnings.ts";
import { aService } from "../../../testing/builders.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

const dockerCli = { "user-agent": "Docker-Client/29.0.0 (linux)" };
const objects = {
  cluster: { path: "/swarm", required: {} },
  node: { path: "/nodes/node1", required: { Role: "manager", Availability: "active" } },
  service: {
    path: "/services/web",
    required: { Name: "web", TaskTemplate: { ContainerSpec: { Image: "web:2" } } },
  },
};

/** Gives the object every policy's label, and one of a later release. */
async function open(table, container = {}) {
  const world = new DockerApiWorld();
  world.control.add(
    "service",
    aService({
      spec: { annotations: { name: "web" }, task: { container: { image: "web:1", ...container } } },
    }),
  );
  const ours = { "swarmkit.ts.later": "1" };
  for (const { default: value, label, type } of policyTables[table])
    ours[label] = type.format(value);
  const read = () => world.control.store.view().find(table, { by: "all" })[0];
  const { spec } = read();
  const annotations = { ...spec.annotations, labels: { ...ours, theirs: "1" } };
  world.control.change((tx) => tx.update(table, { ...read(), spec: { ...spec, annotations } }));
  await world.open();
  onTestFinished(() => world.close());
  const update = async (Labels, headers) => {
    const path = `${objects[table].path}/update?version=${read().meta.version.index}`;
    const body = { ...objects[table].required, Labels };
    return {
      ...(await world.ask({ method: "POST", path, body, headers })),
      labels: read().spec.annotations.labels,
    };
  };
  return { ours, update, world };
}

test.each(Object.keys(objects))(
  "a partial update of a %s keeps each policy until it is named",
  async (table) => {
    const { ours, update } = await open(table);
    expect((await update(undefined)).labels).toEqual(ours);
    expect((await update({ other: "" })).labels).toEqual({ ...ours, other: "" });
    for (const { label } of policyTables[table].filter((it) => ours[it.label] !== "")) {
      delete ours[label];
      expect((await update({ [label]: "" })).labels).toEqual(ours);
      expect((await update({ [label]: "" })).status).toBe(200);
    }
  },
);

test("the Docker CLI removes a policy by omitting it, and both kinds of client are told", async () => {
  const { update } = await open("service");
  expect((await update({})).text).toMatch(/keeps .*swarmkit.ts.sticky-volumes/);
  const { labels, text } = await update({}, dockerCli);
  expect(labels).toEqual({});
  expect(text).toMatch(/removes .*swarmkit.ts.sticky-volumes/);
});

test("a partial update does not remove sidecars", async () => {
  const { update } = await open("service", { labels: { "swarmkit.ts.pod": "members" } });
  expect(await update({})).toMatchObject({
    status: 400,
    text: expect.stringContaining("sidecars"),
  });
});

test("an update that omits a policy that grants access must say what it means", async () => {
  const { update } = await open("service");
  const label = "swarmkit.ts.privileged";
  await update({ [label]: "true" });
  expect(await update({})).toMatchObject({ status: 400, labels: { [label]: "true" } });
  expect((await update({ [label]: "" })).labels[label]).toBeUndefined();
});

test("the warning advises an empty value only for labels that it removes", async () => {
  const { update } = await open("service");
  const named = (await update({})).text.match(/swarmkit\.ts\.[\w-]+/g);
  expect(named.sort()).toEqual(policyTables.service.map(({ label }) => label).sort());
});

test("a node update that repeats only some of the project's labels keeps the others", async () => {
  const { ours, update } = await open("node");
  await update({ theirs: "1" });
  for (const label of Object.keys(ours)) {
    const { [label]: _, ...others } = ours;
    expect(await update({ ...others, theirs: "1" })).toMatchObject({
      status: 200,
      labels: ours,
    });
  }
  expect((await update({ theirs: "1" })).status).toBe(200);
});

test("a partial swarm update changes only the setting that it names, and a whole one unsets what it omits", async () => {
  const { world } = await open("cluster");
  const post = async (body) => {
    const path = `/swarm/update?version=${(await world.read("/swarm")).Version.Index}`;
    expect(await world.ask({ method: "POST", path, body })).toMatchObject({ status: 200 });
    return (await world.read("/swarm")).Spec;
  };
  const expected = await post({});
  for (const [section, key, value] of [
    ["EncryptionConfig", "AutoLockManagers", true],
    ["Raft", "SnapshotInterval", 77],
    ["Raft", "KeepOldSnapshots", 2],
    ["Dispatcher", "HeartbeatPeriod", 7e9],
    ["CAConfig", "NodeCertExpiry", 72e11],
    ["Orchestration", "TaskHistoryRetentionLimit", 4],
    ["EncryptionConfig", "AutoLockManagers", false],
  ]) {
    expected[section][key] = value;
    expect(
      await post({ [section.toLowerCase()]: { SnapshotInterval: null, [key]: value } }),
    ).toEqual(expected);
  }
  expect((await post({ ...expected, Dispatcher: {} })).Dispatcher).toEqual({});
});

test("a node update warns of exactly the label that it omits in vain", async () => {
  const { ours, update, world } = await open("node");
  const announced = () => findRecord(world.control.store.view(), warningRecords, "latest");
  expect((await update(ours)).headers.warning).toBeUndefined();
  expect(announced()).toBeUndefined();
  for (const label of Object.keys(ours)) {
    const { [label]: _, ...others } = ours;
    const message = expect.stringContaining(`keeps ${label}, which`);
    expect((await update(others)).headers.warning).toEqual(message);
    expect(announced()).toMatchObject({ node: "node1", message });
  }
  expect((await update({}, dockerCli)).headers.warning).toBeUndefined();
});
