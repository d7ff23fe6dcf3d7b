// Changes each field and policy of a spec together with the image, while a hook or a canary holds the update, and
// compares the swarm under faults with one in which only the image has changed.
import { describe, expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { withIntent } from "../../../packages/spec/src/admission/index.ts";
import { servicePolicies } from "../../../packages/spec/src/policies/index.ts";
import { findHoldReason, hasCanaries } from "../../../packages/spec/src/releases/index.ts";
import { admitted } from "../../../packages/swarmd/src/core/control/admission.ts";
import { updateService } from "../../../packages/swarmd/src/core/control/services.ts";
import { EndpointIndex } from "../../../packages/swarmd/src/core/endpoints/endpoint-index.ts";
import { buildTable } from "../../../packages/swarmd/src/core/gateway/gateway-feed.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { containerChanges, policyChanges, serviceChanges, taskChanges } from "./spec-changes.ts";
import { Swarm } from "./user-swarm.ts";

const holds = {
  hook: { "swarmkit.ts.pre-deploy": "false", "swarmkit.ts.pre-deploy-timeout": "5s" },
  canary: { "swarmkit.ts.update-canary": "1" },
};
const withContainer = (spec, parts) => ({
  ...spec,
  task: { ...spec.task, container: { ...spec.task.container, ...parts } },
});
const withLabels = (spec, labels) => ({
  ...spec,
  annotations: { ...spec.annotations, labels: { ...spec.annotations.labels, ...labels } },
});
const fieldsOf = (type) => Object.keys(getCodec(type).create({}));
const oneOfs = { replicated: undefined, container: undefined };

const levels = {
  service: {
    names: fieldsOf("ServiceSpec").filter((name) => name !== "task"),
    changes: serviceChanges,
    set: (spec, name, value) => ({
      ...spec,
      ...(/^global|Job$/.test(name) && { replicated: undefined }),
      [name]: value,
    }),
  },
  task: {
    names: fieldsOf("TaskSpec").filter((name) => name !== "container"),
    changes: taskChanges,
    set: (spec, name, value) => ({
      ...spec,
      task: { ...spec.task, ...(/attachment|generic/.test(name) && oneOfs), [name]: value },
    }),
  },
  container: {
    names: fieldsOf("ContainerSpec"),
    changes: containerChanges,
    set: (spec, name, value) => withContainer(spec, { [name]: value }),
  },
  policy: {
    names: servicePolicies.map(({ name }) => name),
    changes: () => policyChanges,
    set: (spec, name, value) => withLabels(spec, { [`swarmkit.ts.${name}`]: value }),
  },
};

class HeldSwarm extends Swarm {
  static async start(mode = "--replicas 4") {
    const nodes = ["a", "a", "b"].map((zone, index) => ({
      id: `node-${index + 1}`,
      labels: { zone },
    }));
    const swarm = new HeldSwarm(1, nodes);
    for (const name of ["front", "back", "swarmkit-gateway"])
      await swarm.ctl(`network create --driver overlay ${name}`);
    const annotations = { name: "swarmkit-gateway", labels: { "swarmkit.ts.gateway": "true" } };
    const gateway = aService({ id: "gateway", spec: { annotations, replicated: { replicas: 0 } } });
    swarm.swarm.write((tx) => succeed(tx.create("service", gateway)));
    await swarm.ctl("secret create key /shop/data", { data: "1" });
    await swarm.ctl("config create site /shop/data", { data: "1" });
    await swarm.ctl("service create -d --name stuck --constraint node.id==none stuck:1");
    const flags = "--network front -p 80:80 -p 443:443 --route shop.test:80 --volume data:/d";
    const spread = mode.includes("global") ? "" : "--placement-pref spread=node.labels.zone";
    await swarm.ctl(`service create --name web ${mode} ${flags} ${spread} web:1`);
    return swarm;
  }

  extendHandlers(handlers) {
    return { ...handlers, GetGateway: () => ({}) };
  }

  get web() {
    return this.view.find("service", { by: "name", name: "web" })[0];
  }

  get ids() {
    const idOf = (table, name) => this.view.find(table, { by: "name", name })[0].id;
    return {
      back: idOf("network", "back"),
      gateway: idOf("network", "swarmkit-gateway"),
      secret: idOf("secret", "key"),
      config: idOf("config", "site"),
    };
  }

  release(hold, change) {
    const { id: serviceId, meta, spec: old } = this.web;
    const next = withLabels(withContainer(old, { image: "web:2" }), holds[hold]);
    const spec = getCodec("ServiceSpec").create(change(next));
    const update = { serviceId, serviceVersion: meta.version, spec, rollback: "NONE" };
    // Turning protection on together with a new image is a risk.
    const request = withIntent(update, { acceptedRisks: ["drop:web:/"] });
    const outcome = this.swarm.write((tx) =>
      admitted("UpdateService", updateService)(request, tx, this.swarm.controlContext()),
    );
    this.advance(15_000);
    return outcome;
  }

  oldTasks() {
    return this.tasksOf("web").filter(({ spec }) => spec.container.image === "web:1");
  }

  /** What the nodes and the gateway are told about the service. */
  exposure() {
    const index = new EndpointIndex();
    index.start(this.view);
    const { places, ports, sticky } = index.service(this.web.id);
    const targets = this.oldTasks().map(
      ({ id }) => index.endpoint("ingress", `${id}.ingress`)?.targetPorts,
    );
    const routes = buildTable(this.view, this.swarm.now).routes;
    return { places, ports, sticky, routes, targets };
  }

  /** Returns the old version's tasks for each second of a series of faults. */
  async observeFaults() {
    const trace = [];
    this.onStep = () =>
      trace.push(
        this.oldTasks()
          .map((it) => `${it.slot} ${it.nodeId} ${it.status.state}`)
          .sort()
          .join(),
      );
    for (const _ of [1, 2]) {
      for (const { id, nodeId } of this.oldTasks())
        this.swarm.agents.get(nodeId)?.exit(id, "FAILED");
      this.advance(8000);
    }
    await this.ctl("node drain node-1");
    this.advance(15_000);
    // Heartbeats have jitter, so only the end of a node's loss is comparable.
    const record = this.onStep;
    this.onStep = () => undefined;
    Object.assign(this.swarm.agents.get("node-2"), { isCutOff: true }).loseAll();
    this.advance(40_000);
    record();
    return trace;
  }
}

async function observe(hold, change, mode) {
  const swarm = await HeldSwarm.start(mode);
  const [before, tasksBefore] = [swarm.exposure(), swarm.oldTasks()];
  const outcome = swarm.release(hold, (spec) => change(spec, swarm.ids));
  if (!outcome.ok) return { refusal: outcome.message };
  const isHeld =
    hold === "hook" ? findHoldReason(swarm.web) === "hook-failed" : hasCanaries(swarm.web);
  const [during, tasksDuring] = [swarm.exposure(), swarm.oldTasks()];
  const trace = await swarm.observeFaults();
  return { isHeld, before, during, tasksBefore, tasksDuring, trace, tasksAfter: swarm.oldTasks() };
}

const controls = new Map();

async function checkHook(change, mode) {
  if (!controls.has(mode)) controls.set(mode, await observe("hook", (spec) => spec, mode));
  const seen = await observe("hook", change, mode);
  expect(seen).toMatchObject({ isHeld: true });
  expect(seen.during).toEqual(seen.before);
  expect(seen.tasksDuring).toEqual(seen.tasksBefore);
  expect(seen.trace).toEqual(controls.get(mode).trace);
}

async function checkCanary(change, mode) {
  const seen = await observe("canary", change, mode);
  expect(seen).toMatchObject({ isHeld: true });
  const { before, during, tasksBefore, tasksDuring, tasksAfter } = seen;
  for (const part of ["places", "ports", "routes"])
    expect(during[part]).toEqual(expect.arrayContaining(before[part]));
  expect(during.sticky).toBe(before.sticky);
  // An old task gets no traffic for the new version's ports and routes, and keeps the targets of its own.
  for (const targets of during.targets) expect(Object.values(targets).filter(Boolean)).toEqual([]);
  expect(tasksBefore).toEqual(expect.arrayContaining(tasksDuring));
  expect(tasksDuring.length).toBeGreaterThanOrEqual(tasksBefore.length - 1);
  if (mode === undefined)
    expect(tasksAfter.map(({ spec, status }) => [spec, status.state])).toEqual(
      tasksDuring.map(({ spec }) => [spec, "RUNNING"]),
    );
}

describe.each(Object.entries(levels))("a held change of the %s's", (_, { names, changes, set }) => {
  const table = changes({});

  test("fields are all known to this test", () => {
    expect(Object.keys(table).sort()).toEqual(names.toSorted());
  });

  // The old version pulls with the newest credentials, which credentials.test.ts checks.
  const held = Object.keys(table).filter((name) => name !== "pullOptions");

  test.each(held)("%s does not reach the old version", async (name) => {
    const change = (spec, ids) => {
      const value = changes(ids)[name];
      return set(spec, name, value.rejected ?? value);
    };
    if (table[name].rejected !== undefined) {
      expect(await observe("hook", change)).toHaveProperty("refusal");
      return;
    }
    await checkHook(change);
    // A hook comes before the canary.
    if (name !== "pre-deploy") await checkCanary(change);
  });
});

test.each(["a", "typo"])(
  "a held constraint for zone %s stops no task of a global service",
  async (zone) => {
    const constrain = (spec) =>
      levels.task.set(spec, "placement", { constraints: [`node.labels.zone==${zone}`] });
    await checkHook(constrain, "--mode global");
    await checkCanary(constrain, "--mode global");
  },
);
