// Services that have had separate directories at one path are not brought together unasked.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";

async function play(steps: string): Promise<Scenario> {
  const scenario = new Scenario(1);
  for (const step of steps.split("; ")) await scenario.do(step);
  return scenario;
}

function hostsOf({ world }: Scenario, service: string): readonly string[] {
  return world.hosts
    .filter((host) => host.listRunning().some((it) => it.serviceAnnotations.name === service))
    .map(({ name }) => name);
}

test.each([
  ["/srv/photos", []],
  ["/srv", []],
  ["/srv/photos:ro", [expect.any(String)]],
])("beside a global service with %s, an unused directory fails over to %j", async (path, hosts) => {
  const scenario = await play(
    `flags accept solo /c=${path} mode=global host=h1; wait 3; file accept web /c=/srv/photos; wait 3; safe`,
  );
  expect(hostsOf(scenario, "shop_web")).toEqual(["h2"]);
  for (const step of ["power-off h2", "wait 60"]) await scenario.do(step);
  expect(hostsOf(scenario, "shop_web")).toEqual(hosts);
  await scenario.finish();
});
