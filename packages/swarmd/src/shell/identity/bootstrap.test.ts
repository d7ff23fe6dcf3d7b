import { expect, test } from "vitest";
import { acceptsWorkers } from "../../core/ca/admission.ts";
import { createCluster } from "../../core/model/new-cluster.ts";
import { bootstrapSwarm } from "./bootstrap.ts";

test.each([undefined, false, true])("--auto-accept: %s is stored in the cluster", (choice) => {
  const ticks = { heartbeatTicks: 1, electionTicks: 10 };
  const choices = choice === undefined ? {} : { autoAcceptsWorkers: choice };
  const { cluster } = bootstrapSwarm({ ids: () => "id", nowMs: Date.now(), ...ticks, ...choices });
  expect(acceptsWorkers(createCluster(cluster))).toBe(choice === true);
});
