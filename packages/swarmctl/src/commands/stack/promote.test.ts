import { stackRecords } from "@swarmkit/spec/releases";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { smallCanaries, smallReleases } from "../../testing/small-releases.ts";

test("a promotion stores that the held revision has succeeded", async () => {
  let swarm = smallCanaries;
  const saved: string[] = [];
  const handlers: Handlers = {
    ...smallReleases,
    ListServices: (request) => swarm.ListServices?.(request) ?? {},
    ListTasks: () => ({
      tasks: [1, 2].map((slot) => aTask("web", slot, { spec: { container: { image: "web:2" } } })),
    }),
    ListResources: (request) => ({
      resources:
        smallReleases.ListResources?.(request).resources?.map((resource) => {
          const { annotations } = resource;
          if (annotations?.name !== "shop/2") return resource;
          return {
            ...resource,
            annotations: { ...annotations, labels: { ...annotations.labels, outcome: "held" } },
          };
        }) ?? [],
    }),
    PromoteUpdate: () => {
      swarm = smallReleases;
      return {};
    },
    UpdateResource: ({ annotations }) => {
      saved.push(`${annotations?.name} ${stackRecords.read({ annotations } as never).outcome}`);
      return { resource: {} };
    },
  };
  const { exitCode, stderr } = await runSwarmctl("stack promote shop --timeout 1m", { handlers });
  expect([exitCode, saved], stderr).toEqual([0, ["shop/2 deployed"]]);
});
