import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, ServiceSpec, Task } from "@swarmkit/proto/types";
import { expect, onTestFinished, test } from "vitest";
import type { CommandContext } from "../../operations/command/context.ts";
import { toNewService, toServiceChange } from "../../operations/diff/service-change.ts";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { fakeClient, type Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { mustSucceed, observeSession } from "../../testing/observed-session.ts";
import { describeChange, type Step } from "../../view-model/steps.ts";
import { applyAction, planAction } from "./actions.ts";
import type { SessionContext } from "./changes.ts";
import { streamLengthMax, withSteps } from "./step-stream.ts";

const restart = { kind: "restart", serviceId: "servicewebid" } as const;

function aSpec(container: object, labels: Record<string, string> = {}): ServiceSpec {
  const spec: DeepPartial<ServiceSpec> = {
    annotations: { name: "web", labels },
    task: { container },
  };
  return getCodec("ServiceSpec").create(spec);
}

async function open(state: "COMPLETED" | "PAUSED" | "UPDATING", task: Task, more: Handlers = {}) {
  const spec = { ...aService("web").spec, replicated: { replicas: 1 } };
  const objects = { nodes: [aNode("a")], services: [aService("web", { spec })], tasks: [task] };
  let cluster = fakeCluster(objects);
  const handlers: Handlers = {
    ...cluster,
    ListServices: (request) => cluster.ListServices?.(request) ?? {},
    UpdateService() {
      const services = [aService("web", { spec, updateStatus: { state } })];
      if (state !== "UPDATING") cluster = fakeCluster({ ...objects, services });
      return {};
    },
    async *watch() {
      yield {};
      await new Promise(() => undefined);
    },
    ...more,
  };
  const session = await observeSession(fakeClient(handlers));
  onTestFinished(session.close);
  return { session, basis: (await mustSucceed(session.plan(restart))).basis };
}

test("a service's difference names variables and labels, but shows none of their values", () => {
  const before = aSpec({ image: "web:1", env: ["A=hunter1", "B=hunter2", "C=hunter3"] });
  const after = aSpec(
    { image: "web:2", env: ["A=hunter4", "B=", "D=hunter5"], args: ["--key=hunter6"] },
    { "swarmkit.ts.routes": "shop.test:80", token: "hunter7" },
  );
  const text = describeChange(toServiceChange(before, after));
  for (const part of [
    "image web:1 → web:2",
    "environment A (changed), environment B (set to empty), environment C (removed), environment D (added)",
    "routes shop.test (port 80) (added)",
    "command",
  ])
    expect(text).toContain(part);
  expect(text + describeChange(toNewService(after))).not.toContain("hunter");
});

test("a new service lists its routes and volumes, and a short digest", () => {
  const container = {
    image: `web:1@sha256:${"a".repeat(64)}`,
    mounts: [{ type: "VOLUME", source: "db", target: "/db" }],
  };
  expect(toNewService(aSpec(container, { "swarmkit.ts.routes": "shop.test:80" })).fields).toEqual([
    { field: "image", to: expect.stringMatching(/^web:1@\D*a{12}$/) },
    { field: "routes", to: "shop.test (port 80)" },
    { field: "volumes", to: "db:/db" },
  ]);
});

test("an action is followed to its verdict", async () => {
  const { basis, session } = await open("COMPLETED", aTask("web", 1));
  const steps: Step[] = [];
  const verdict = await mustSucceed(session.apply(restart, basis, (step) => steps.push(step)));
  expect(verdict).toMatchObject({ tone: "ok", text: "Restarted web" });
  expect(steps.at(-1)).toMatchObject({ kind: "replicas", state: "done", ready: 1, wanted: 1 });
});

test("an accepted change fails if its rollout does, unless nobody listens", async () => {
  const followed = await open("PAUSED", aTask("web", 1));
  expect(await followed.session.apply(restart, followed.basis, () => undefined)).toMatchObject({
    failure: { what: expect.stringContaining("is paused") },
  });
  const { basis, session } = await open("PAUSED", aTask("web", 1));
  expect(await session.apply(restart, basis)).toMatchObject({ value: { text: "Restarting web" } });
});

test("a warning that only the change itself raises is shown, with or without a listener", async () => {
  const warning = { kind: "warning", text: "late" } as const;
  const prepareCommand = async ({ report }: CommandContext) => {
    report({ ...warning, text: "early" });
    const apply = async () => report([warning, { ...warning, text: "early" }]);
    return { title: "", message: "Done", words: [], plan: async () => "", apply };
  };
  const context = { prepareCommand } as unknown as SessionContext;
  const action = { kind: "back-up", name: "db" } as const;
  const { basis } = await planAction(context, action);
  expect((await applyAction(context, action, basis)).verdict.text).toBe("Done; late");
  const steps: Step[] = [];
  await applyAction(context, action, basis, (step) => steps.push(step));
  expect(steps).toMatchObject([{ text: "early" }, warning]);
});

test("rollouts that hang keep nobody from the next action", async () => {
  const { basis, session } = await open("UPDATING", aTask("web", 1, { status: { state: "NEW" } }));
  for (let count = 0; count < 16; count += 1)
    await new Promise((resolve) => void session.apply(restart, basis, resolve));
  expect(await session.apply(restart, basis, () => undefined)).toMatchObject({
    value: { tone: "warning", text: "Restarting web continues in the background" },
  });
});

test("raw text and omitted steps leave a warning", () => {
  const steps: Step[] = [];
  const context = withSteps({} as CommandContext, (step) => steps.push(step));
  context.tell("Warning: raw\n");
  for (const _ of [1, 2, 3]) context.report({ kind: "note", text: "x".repeat(streamLengthMax) });
  context.report({ kind: "verdict", tone: "ok", text: "Done" });
  expect(steps.map(({ kind }) => kind)).toEqual(["warning", "warning", "verdict"]);
});
