import { expect, test } from "vitest";
import { ReleaseWorld, versionOf } from "../../../testing/release-world.ts";
import { removeService } from "../../control/services.ts";

const minuteMs = 60_000;

function aDeployedWorld(policies: Record<string, string> = {}) {
  const world = new ReleaseWorld();
  world.create(
    2,
    { "pre-deploy": "migrate --to 'a b'", ...policies },
    { endpoint: { ports: [{ targetPort: 80, publishMode: "HOST" }] } },
  );
  world.report(world.runTask().id, "COMPLETE");
  world.harness.advance(minuteMs);
  return world;
}

test("a new service starts no task until its hook has succeeded", () => {
  const world = new ReleaseWorld();
  world.create(2, { "pre-deploy": "migrate" });
  world.report(world.runTask().id, "FAILED");
  world.scale(3);
  world.setImage("web:2");
  expect([world.versions(), world.service().previousSpec]).toEqual(["", undefined]);
  world.report(world.runTask().id, "COMPLETE");
  expect([world.versions(), world.service().updateStatus]).toEqual(["2 2 2", undefined]);
});

test("the hook runs the new image without ports or a health check, before any task is replaced", () => {
  const world = aDeployedWorld();
  world.setImage("web:2");
  world.harness.advance(minuteMs);
  const task = world.runTask();
  expect(task.spec.container).toMatchObject({
    image: "web:2",
    args: ["migrate", "--to", "a b"],
    healthcheck: { test: ["NONE"] },
  });
  expect([task.endpoint?.spec?.ports, world.versions(), world.holdReason()]).toEqual([
    [],
    "1 1",
    "hook",
  ]);
  world.report(task.id, "COMPLETE");
  world.harness.advance(minuteMs);
  expect([world.versions(), world.runs().length]).toEqual(["2 2", 1]);
});

test("a failed hook is not retried, leaves the old version running, and can be waived", () => {
  const world = aDeployedWorld({ "update-canary": "1" });
  world.setImage("web:2");
  const { id } = world.runTask();
  world.report(id, "FAILED");
  world.changeLeader();
  world.scale(3);
  world.harness.advance(10 * minuteMs);
  expect([world.versions(), world.holdReason(), world.runTask().id]).toEqual([
    "1 1 1",
    "hook-failed",
    id,
  ]);
  expect(() => world.request("resume")).toThrow("has a failed pre-deploy hook");
  world.request("promote", true);
  world.harness.advance(minuteMs);
  expect([world.versions(), world.holdReason()]).toEqual(["2 1 1", "promotion"]);
});

test("scaling, restarts, labels and rollbacks run no hook", () => {
  const world = aDeployedWorld();
  world.setImage("web:2");
  world.report(world.runTask().id, "COMPLETE");
  world.harness.advance(minuteMs);
  const runs = world.runs();
  world.rollBack();
  world.harness.advance(minuteMs);
  world.scale(3);
  world.setPolicies({ "pre-deploy": "other" });
  world.report(world.taskOf(1).id, "FAILED");
  world.harness.advance(minuteMs);
  expect([world.versions(), world.runs()]).toEqual(["1 1 1", runs]);
});

test("a newer version's hook waits for the one that is running", () => {
  const world = aDeployedWorld();
  world.setImage("web:2");
  const first = world.runTask();
  world.setImage("web:3");
  world.harness.advance(minuteMs);
  expect(world.runTask().id).toBe(first.id);
  world.report(first.id, "COMPLETE");
  expect([versionOf(world.runTask()), world.versions()]).toEqual(["3", "1 1"]);
});

test("a hook whose node is lost is not repeated, because its outcome is unknown", () => {
  const world = aDeployedWorld();
  world.setImage("web:2");
  const { id, nodeId } = world.runTask();
  world.setNode(nodeId, { state: "DOWN" });
  world.harness.advance(minuteMs);
  expect([world.runTask().id, world.versions()]).toEqual([id, "1 1"]);
  expect(world.service().updateStatus?.message).toContain("the outcome is unknown");
});

test("a hook that takes too long is stopped", () => {
  const world = aDeployedWorld({ "pre-deploy-timeout": "2m" });
  world.setImage("web:2");
  world.harness.advance(3 * minuteMs);
  expect(world.runTask().status.state).toBe("SHUTDOWN");
  expect(world.service().updateStatus?.message).toContain("timed out after 2m");
});

test("a corrected command runs again, and removing the hook's job fails it", () => {
  const world = aDeployedWorld();
  world.setImage("web:2");
  world.call((tx) => removeService({ serviceId: world.runTask().serviceId }, tx));
  expect(world.service().updateStatus?.message).toContain("its job was removed");
  world.setPolicies({ "pre-deploy": "fixed" });
  expect(world.runTask().spec.container?.args).toEqual(["fixed"]);
});

test("the hook of a service with a local volume runs where the first replica has its data", () => {
  const world = new ReleaseWorld();
  const mounts = [
    { type: "VOLUME", source: "{{.Service.Name}}-{{ .Task.Slot }}", target: "/data" },
  ] as const;
  world.create(
    1,
    { "sticky-volumes": "true" },
    { task: { container: { image: "web:1", mounts } } },
  );
  world.setPolicies({ "pre-deploy": "migrate" });
  world.force();
  expect(world.runTask()).toMatchObject({
    nodeId: world.taskOf(1).nodeId,
    spec: { container: { mounts: [{ source: "web-1" }] } },
  });
});
