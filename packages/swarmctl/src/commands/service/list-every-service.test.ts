import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const services = [aService("db"), aService("web")];
const cluster = fakeCluster({ services });
const counts = [{ serviceId: "servicewebid", running: 2, wanted: 3 }];

test.each([
  ["service ls --quiet", "SERVICE_ID", "servicedbid\nservicewebid\n"],
  ["service ls", "SERVICE_OUTLINE", /db .* 0\/2\n.*web .* 2\/2\n$/],
])("%s requests only the data that it shows", async (line, wanted, output) => {
  const asked: string[] = [];
  const { exitCode, stdout } = await runSwarmctl(line, {
    handlers: {
      ...cluster,
      listServices: ({ detail }) => {
        asked.push(detail);
        if (detail === "SERVICE_ID") return services.map(({ id = "" }) => ({ ids: [id] }));
        return [{ services: services.slice(0, 1) }, { services: services.slice(1), counts }];
      },
    },
  });
  expect({ asked, exitCode }).toEqual({ asked: [wanted], exitCode: 0 });
  expect(stdout).toMatch(output);
});
