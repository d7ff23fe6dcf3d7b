import { expect, test } from "vitest";
import { DeployWorld } from "./deploy-world.ts";

test("a chain of 5,000 dependencies is planned", async () => {
  const services = Array.from({ length: 5000 }, (_, index) => {
    return `s${index}: {image: box, depends_on: [${index === 4999 ? "" : `s${index + 1}`}]}`;
  });
  const { exitCode, stdout } = await new DeployWorld().run({
    line: "stack deploy --dry-run shop",
    files: { "compose.yaml": `services: {${services}}` },
  });
  expect([exitCode, stdout.split("\n")[1]]).toEqual([0, "+ service shop_s4999    box"]);
});
