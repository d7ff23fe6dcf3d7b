// Deploys Compose files with Traefik's labels against a real leader.
import { expect, test } from "vitest";
import { GatewaySwarm } from "./gateway-swarm.ts";

const labels = {
  "traefik.http.routers.web.rule": "Host(`shop.test`)",
  "traefik.http.routers.web.middlewares": "policy",
  "traefik.http.middlewares.policy.headers.customResponseHeaders.X-Policy": "'self' $$5",
};
const web = { image: "app:1", restart: "always", ports: ["8000:80"] };

function deploy(swarm, stack, file, flags = "") {
  const line = `stack deploy --resolve-image never ${flags} ${stack}`;
  const text = typeof file === "string" ? file : JSON.stringify({ services: file });
  return swarm.run({ line, files: { "compose.yaml": text } });
}

test.each([
  ["service", { deploy: { labels } }],
  ["containers", { labels }],
])("the plan prints a route for the labels of a %s, which can be pasted", async (_, more) => {
  const swarm = await GatewaySwarm.start();
  const plan = await deploy(swarm, "shop", { web: { ...web, ...more } }, "--dry-run");
  const [line] = /swarmkit\.ts\.routes: '.*'/.exec(plan.stdout + plan.stderr);
  const file = `services:\n  web:\n    image: app:1\n    deploy:\n      labels:\n        ${line}\n`;
  expect(await deploy(swarm, "shop", file)).toMatchObject({ exitCode: 0 });
  const [{ spec }] = swarm.view.find("service", { by: "name", name: "shop_web" });
  expect(spec.annotations.labels["swarmkit.ts.routes"]).toBe(
    `shop.test:80 header=x-policy:"'self' $5"`,
  );
});

test("a Traefik in another stack reads a service's labels, but not those of its containers", async () => {
  const swarm = await GatewaySwarm.start();
  await deploy(swarm, "edge", { proxy: { image: "traefik:v3", restart: "always" } });
  const plan = async (more) => {
    const { stderr, stdout } = await deploy(
      swarm,
      "shop",
      { web: { ...web, ...more } },
      "--dry-run",
    );
    return stdout + stderr;
  };
  expect(await plan({ deploy: { labels } })).not.toContain("Traefik");
  expect(await plan({ labels })).toContain("move the labels under deploy");
});
