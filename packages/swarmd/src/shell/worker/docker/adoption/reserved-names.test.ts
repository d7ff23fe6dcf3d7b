import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aTask } from "../../../../testing/builders.ts";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { taskLabels, toContainerConfig } from "../container-config.ts";
import { findComposeName, ReservedNames } from "./reserved-names.ts";

const { signal } = new AbortController();
const run = { [serviceMarkers.runOf]: "service-1" };

test.each([
  ["shop_db", "shop-db-1", {}, {}],
  ["shop_db-restore-e9s0", undefined, run, {}],
  ["shop_dump-1", "dump", run, { [otherMarkers.composeName]: "dump" }],
])("a task of %s reserves the name %s", (name, expected, labels, containerLabels) => {
  const container = { image: "db:1", labels: { [stackLabel]: "shop", ...containerLabels } };
  const task = aTask({ serviceAnnotations: { name, labels }, spec: { container } });
  expect(findComposeName(toContainerConfig(task).Labels ?? {})).toBe(expected);
});

test.each([
  [{ ingress: {}, shop_default: {} }, []],
  [{ ingress: {}, shop_attachable: {} }, ["shop"]],
  [{ ingress: {} }, ["shop"]],
])("a writer is judged by the networks %j with which it starts", async (Networks, stacks) => {
  const writer = {
    Id: "writer",
    State: "created",
    Labels: { [stackLabel]: "shop", [taskLabels.serviceName]: "shop_db" },
    Mounts: [{ RW: true, Destination: "/data", Name: "shop_data" }],
    NetworkSettings: { Networks: { ingress: {} } },
  };
  const engine = {
    listContainers: async (labels) => (labels.includes(stackLabel) ? [writer] : []),
    findVolume: async () => undefined,
    findNetwork: async (name) => ({
      IPAM: { Config: [name === "shop_attachable" ? { IPRange: "10.0.1.192/27" } : {}] },
    }),
  };
  const log = { warn() {} };
  const names = new ReservedNames({ engine, log, clock: new ManualClock(), signal });
  using directory = mkdtempDisposableSync(join(tmpdir(), "names-"));
  await names.open(join(directory.path, "names.json"));
  names.configure("node-1");
  await names.update({});
  writer.NetworkSettings = { Networks };
  await names.reserveFor(writer.Id, "shop");
  expect(names.stacks).toEqual(stacks);
});
