// The page's remedies run their commands against the leader.
import { expect, test } from "vitest";
import { openPage } from "./open-page.ts";
import { Swarm } from "./user-swarm.ts";

const findWeb = (swarm: Swarm) => swarm.view.find("service", { by: "name", name: "web" })[0];

test("resuming applies only to the update that was planned", async () => {
  const swarm = new Swarm();
  const pauseAt = async (image: string) => {
    await swarm.ctl(`service update -d web --image ${image}`);
    await swarm.ctl("service pause web");
  };
  await swarm.ctl("service create -d --name web --replicas 3 --update-delay 20s web:1");
  swarm.advance(10_000);
  await pauseAt("web:2");
  const { plan } = openPage(swarm);
  const outdated = await plan({ kind: "resume", name: "web" });
  await pauseAt("web:3");
  await expect(outdated.apply()).rejects.toThrow("after the plan was made");
  await (await plan({ kind: "resume", name: "web" })).apply();
  expect(findWeb(swarm).updateStatus.state).toBe("COMPLETED");
});

test.each([
  ["make-sticky", "swarmkit.ts.sticky-volumes"],
  ["protect-data", "swarmkit.ts.protect-data"],
] as const)("%s sets its policy once it is confirmed", async (kind, label) => {
  const swarm = new Swarm();
  await swarm.ctl("service create -d --name web --mount source=data,target=/data web:1");
  swarm.advance(10_000);
  const { apply } = await openPage(swarm).plan({ kind, name: "web" });
  expect(findWeb(swarm).spec.annotations.labels[label]).toBeUndefined();
  await apply();
  expect(findWeb(swarm).spec.annotations.labels[label]).toBe("true");
});
