import type { DeepPartial, Mount, Node, Task, Volume } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask, aVolume } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { Scheduler } from "./scheduler.ts";

const withDisks = (id: string, segments?: Record<string, string>): Node =>
  aNode({
    id,
    description: {
      csiInfo: [
        {
          pluginName: "disks",
          nodeId: `csi-${id}`,
          ...(segments && { accessibleTopology: { segments } }),
        },
      ],
    },
  });

function started(volumes: readonly Volume[], ...nodes: readonly Node[]): ComponentHarness {
  const harness = new ComponentHarness([new Scheduler()]);
  harness.create("node", ...(nodes.length > 0 ? nodes : [withDisks("a"), withDisks("b")]));
  harness.create("service", aService({ specVersion: { index: 1 } }));
  harness.create("volume", ...volumes);
  harness.start();
  return harness;
}

const mount = (source: string, readonly = false): DeepPartial<Mount> => ({
  type: "CLUSTER",
  source,
  target: `/${source}`,
  readonly,
});

let version = 0;

/** Adds one waiting task and tells its node's id, or why it has none. */
function place(
  harness: ComponentHarness,
  id: string,
  mounts: readonly DeepPartial<Mount>[],
  init: DeepPartial<Task> = {},
): string {
  version += 1;
  const spec = { container: { mounts } };
  harness.create(
    "task",
    aTask({ id, specVersion: { index: version }, ...init, spec, status: { state: "PENDING" } }),
  );
  return placeOf(harness, id);
}

function placeOf(harness: ComponentHarness, id: string): string {
  const { nodeId, status } = harness.get("task", id);
  return status.state === "PENDING" ? status.err : nodeId;
}

function end(harness: ComponentHarness, id: string): void {
  const { status } = harness.get("task", id);
  harness.patch("task", id, { status: { ...status, state: "SHUTDOWN" } });
}

const shared = (sharing: "NONE" | "READ_ONLY" | "ONE_WRITER" | "ALL", scope = "MULTI_NODE") =>
  aVolume({
    spec: { accessMode: { scope: scope as "MULTI_NODE" | "SINGLE_NODE", sharing, mount: {} } },
  });

const blocked = (...reasons: readonly string[]): string =>
  `no suitable node (cannot fulfill requested CSI volume mounts on 2 nodes: ${reasons.join(", ")})`;

test("a task gets its volume, which is marked for publishing to its node", () => {
  const harness = started([aVolume()]);
  expect(place(harness, "t1", [mount("data")])).toBe("a");
  expect(harness.get("task", "t1").volumes).toEqual([
    { id: "volume-1", source: "data", target: "/data" },
  ]);
  expect(harness.get("volume", "volume-1").publishStatus).toEqual([
    { nodeId: "a", state: "PENDING_PUBLISH", publishContext: {}, message: "" },
  ]);
});

test.each(["NONE", "ONE_WRITER"] as const)(
  "a pod is one user of a volume with sharing %s",
  (sharing) => {
    const harness = started([shared(sharing)]);
    const sidecars = ["@a:/data", "@b:/data"].map((target) => ({ ...mount("data"), target }));
    expect(place(harness, "t1", [mount("data", true), ...sidecars])).toBe("a");
    expect(harness.get("task", "t1").volumes.map(({ id }) => id)).toEqual(
      Array(3).fill("volume-1"),
    );
    expect(place(harness, "t2", [mount("data", true), ...sidecars])).toContain("no suitable node");
  },
);

test("all of a task's volumes must be available", () => {
  const harness = started([aVolume()]);
  expect(place(harness, "t1", [mount("data"), mount("logs")])).toBe(
    blocked("2 because there is no volume logs"),
  );
  harness.create("volume", aVolume({ id: "volume-2", spec: { annotations: { name: "logs" } } }));
  expect(placeOf(harness, "t1")).toBe("a");
});

describe("concurrent access to a volume", () => {
  test.each([
    ["one task, wherever", shared("NONE"), [mount("data"), mount("data", true)], "is in use"],
    ["only readers", shared("READ_ONLY"), [mount("data", true), mount("data")], "is read-only"],
    ["one writer", shared("ONE_WRITER"), [mount("data"), mount("data")], "already has a writer"],
  ] as const)("%s", (_name, volume, [first, second], reason) => {
    const harness = started([volume]);
    expect(place(harness, "t1", [first])).toBe("a");
    expect(place(harness, "t2", [second])).toBe(blocked(`2 because volume data ${reason}`));
  });

  test("readers can share with a writer, and any task can share if the mode allows it", () => {
    const harness = started([shared("ONE_WRITER")]);
    expect(place(harness, "t1", [mount("data")])).toBe("a");
    expect(place(harness, "t2", [mount("data", true)])).toBe("b");
    const other = started([shared("ALL")]);
    expect(place(other, "t1", [mount("data")])).toBe("a");
    expect(place(other, "t2", [mount("data")])).toBe("b");
  });

  test("a single-node volume is shared only by tasks on one node", () => {
    const harness = started([shared("ALL", "SINGLE_NODE")]);
    expect(place(harness, "t1", [mount("data")])).toBe("a");
    expect(place(harness, "t2", [mount("data")])).toBe("a");
    harness.patch("node", "a", {
      spec: { ...harness.get("node", "a").spec, availability: "PAUSE" },
    });
    expect(place(harness, "t3", [mount("data")])).toBe(
      "no suitable node (1 node not available for new tasks: 1 paused; " +
        "cannot fulfill requested CSI volume mounts on 1 node: " +
        "1 because volume data is in use on another node)",
    );
  });
});

test.each<[string, DeepPartial<Volume>, string]>([
  ["one that no plug-in has made", { volumeInfo: undefined }, "has not been created yet"],
  ["a paused one", { spec: { availability: "PAUSE" } }, "is paused"],
  ["a drained one", { spec: { availability: "DRAIN" } }, "is drained"],
  ["one that is being deleted", { pendingDelete: true }, "is being deleted"],
  ["one of a plug-in that no node has", { spec: { driver: { name: "x" } } }, "needs plugin x"],
])("tasks do not get %s", (_name, init, reason) => {
  const harness = started([aVolume(init)]);
  expect(place(harness, "t1", [mount("data")])).toBe(blocked(`2 because volume data ${reason}`));
});

test("a volume is used only where its topology makes it accessible", () => {
  const accessibleTopology = [{ segments: { zone: "x", row: "1" } }, { segments: { zone: "y" } }];
  const volume = aVolume({ volumeInfo: { volumeId: "v", accessibleTopology } });
  const nodes = [withDisks("a", { zone: "x", row: "2" }), withDisks("b", { zone: "y", row: "2" })];
  expect(place(started([volume], ...nodes), "t1", [mount("data")])).toBe("b");
  expect(place(started([volume], withDisks("a", { zone: "z" })), "t1", [mount("data")])).toContain(
    "1 because volume data is not accessible from the node",
  );
  expect(place(started([volume], withDisks("a")), "t1", [mount("data")])).toBe("a");
});

test("tasks are spread over a volume group, and get volumes for all mounts or none", () => {
  const group = ["1", "2", "3"].map((id) =>
    aVolume({ id, spec: { annotations: { name: `disk-${id}` }, group: "fast" } }),
  );
  const harness = started(group);
  const wanted = [
    { ...mount("group:fast"), target: "/x" },
    { ...mount("disk-1"), target: "/y" },
  ];
  place(harness, "t1", wanted);
  expect(harness.get("task", "t1").volumes.map(({ id }) => id)).toEqual(["2", "1"]);
  expect(
    place(harness, "t2", [{ ...mount("group:fast"), target: "/x" }, mount("group:fast")]),
  ).toBe(blocked("2 because each volume in group:fast is in use"));
  expect(place(harness, "t3", [mount("group:fast")])).toBe("b");
  expect(place(harness, "t4", [mount("group:slow")])).toBe(
    blocked("2 because there is no volume in group:slow"),
  );
});

describe("an unused volume", () => {
  const statesOf = (harness: ComponentHarness) =>
    harness.get("volume", "volume-1").publishStatus.map(({ nodeId, state }) => [nodeId, state]);
  const publish = (harness: ComponentHarness, state: "PUBLISHED" | "PENDING_UNPUBLISH") => {
    const { publishStatus } = harness.get("volume", "volume-1");
    const changed = publishStatus.map((status) => ({ ...status, state }));
    harness.patch("volume", "volume-1", { publishStatus: changed });
  };

  test("is unpublished from its node, and reassigned only afterwards", () => {
    const harness = started([aVolume()], withDisks("a"));
    place(harness, "t1", [mount("data")]);
    publish(harness, "PUBLISHED");
    expect(statesOf(harness)).toEqual([["a", "PUBLISHED"]]);
    end(harness, "t1");
    expect(statesOf(harness)).toEqual([["a", "PENDING_NODE_UNPUBLISH"]]);
    expect(place(harness, "t2", [mount("data")])).toContain("volume data is being unpublished");
    publish(harness, "PENDING_UNPUBLISH");
    expect(placeOf(harness, "t2")).toContain("volume data is being unpublished");
    harness.patch("volume", "volume-1", { publishStatus: [] });
    expect(placeOf(harness, "t2")).toBe("a");
  });

  test("stays published when its next task runs on the same node", () => {
    const harness = started([aVolume()], withDisks("a"));
    place(harness, "t1", [mount("data")]);
    publish(harness, "PUBLISHED");
    expect(place(harness, "t2", [mount("data")])).toContain("volume data is in use");
    end(harness, "t1");
    expect(placeOf(harness, "t2")).toBe("a");
    expect(statesOf(harness)).toEqual([["a", "PUBLISHED"]]);
  });

  test("is unpublished from one node before it is published to the next", () => {
    const harness = started([aVolume()]);
    place(harness, "t1", [mount("data")], { nodeId: "a" });
    publish(harness, "PUBLISHED");
    end(harness, "t1");
    const next = { nodeId: "b" };
    expect(place(harness, "t2", [mount("data")], next)).toContain(
      "data is still published to another node",
    );
    harness.patch("volume", "volume-1", { publishStatus: [] });
    expect(placeOf(harness, "t2")).toBe("b");
  });

  test("skips node unpublish on a node that never got it or was removed", () => {
    const harness = started([aVolume()], withDisks("a"));
    place(harness, "t1", [mount("data")]);
    end(harness, "t1");
    expect(statesOf(harness)).toEqual([["a", "PENDING_UNPUBLISH"]]);
    const other = started([aVolume()], withDisks("a"));
    place(other, "t1", [mount("data")]);
    publish(other, "PUBLISHED");
    end(other, "t1");
    other.remove("node", "a");
    expect(statesOf(other)).toEqual([["a", "PENDING_UNPUBLISH"]]);
  });
});

test("a preassigned task reserves its volume, and waits for it", () => {
  const harness = started([aVolume()]);
  expect(place(harness, "t1", [mount("data")], { nodeId: "b" })).toBe("b");
  expect(place(harness, "t2", [mount("data")], { nodeId: "a" })).toContain("volume data is in use");
  expect(harness.get("volume", "volume-1").publishStatus).toHaveLength(1);
  end(harness, "t1");
  harness.patch("volume", "volume-1", { publishStatus: [] });
  expect(placeOf(harness, "t2")).toBe("a");
});

test("a new leader knows which volumes are in use", () => {
  const harness = new ComponentHarness([new Scheduler()]);
  const publishStatus = [{ nodeId: "a", state: "PUBLISHED" }] as const;
  harness.create("node", withDisks("a"), withDisks("b"));
  harness.create("service", aService({ specVersion: { index: 1 } }));
  harness.create("volume", aVolume({ publishStatus }));
  const volumes = [{ id: "volume-1", source: "data", target: "/data" }];
  const spec = { container: { mounts: [mount("data")] } };
  harness.create(
    "task",
    aTask({ id: "t0", nodeId: "a", volumes, spec, status: { state: "RUNNING" } }),
  );
  harness.start();
  expect(harness.get("volume", "volume-1").publishStatus).toMatchObject(publishStatus);
  expect(place(harness, "t1", [mount("data")])).toBe(blocked("2 because volume data is in use"));
});
