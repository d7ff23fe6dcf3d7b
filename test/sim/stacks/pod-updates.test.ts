// How `stack deploy` and `service update` change a service with sidecars.
import { expect, test } from "vitest";
import { Swarm } from "./user-swarm.ts";

const file = (side = "", web = "") => ({
  "compose.yaml": `services:
  web: {image: web, environment: {A: web}, mem_reservation: 8m, ${web}}
  side: {image: "side:1", network_mode: "service:web", environment: {A: side}, mem_reservation: 8m, ${side}}
`,
});

test("a deployment names the container that changes, and ignores the order of labels", async () => {
  const swarm = new Swarm();
  await swarm.ctl("stack deploy -d", file("labels: {a: x, b: y}"));
  const diff = (files) => swarm.ctl("stack diff", files);
  expect(await diff(file("labels: {b: y, a: x}"))).not.toContain("shop_web");
  expect(await diff(file("user: nobody", "pre_stop: [{command: a}]"))).toMatch(
    /adds web.pre_stop.1, side: labels, side: user/,
  );
  await swarm.ctl("stack deploy -d", file("user: nobody"));
  expect(await diff(file("user: nobody"))).not.toContain("shop_web");
});

test.each([
  ["--env-add A=new", /shop_web +environment \(A\)/],
  ["--reserve-memory 16m", /shop_web +deploy.resources/],
  ["--replicas 2", /shop_web +deploy.replicas 2 → 1\n/],
  ["--container side --env-rm A", /shop_web +side: environment \(A\)/],
  ["--container side --no-resolve-image --image side:2", /shop_web +side: image side:2 → side:1/],
])("service update %s changes one container", async (flags, change) => {
  const swarm = new Swarm();
  await swarm.ctl("stack deploy -d", file());
  await swarm.ctl(`service update -d shop_web ${flags}`);
  expect(await swarm.ctl("stack diff", file())).toMatch(change);
});

test.each([
  ["--container side --replicas 2", "apply to the whole service"],
  ["--container side --force", "apply to the whole service"],
  ["--container side --health-action unroute", "apply to the whole service"],
  ["--container side --hostname a", "settings of its main container"],
  ["--container side --env-add A=side", "no changes detected"],
  ["--container other --user a", "containers are web, side"],
])("service update %s is refused", async (flags, why) => {
  const swarm = new Swarm();
  await swarm.ctl("stack deploy -d", file());
  const { stderr } = await swarm.run({ line: `service update -d shop_web ${flags}` });
  expect(stderr).toContain(why);
});
