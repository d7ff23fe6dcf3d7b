import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aTask, testEpoch } from "../../testing/builders.ts";
import { aRoutedSpec, createGatewayWorld } from "../../testing/gateway-world.ts";
import { ProblemScan } from "../problems/problem-scan.ts";

test("a deployer sees the true state of another stack's authenticator, without its name", () => {
  const api = createGatewayWorld();
  const create = (stack, routes) => {
    const spec = aRoutedSpec(`${stack}_web`, routes);
    const labels = { ...spec.annotations.labels, [stackLabel]: stack };
    const annotations = { ...spec.annotations, labels };
    return api.resultOf("CreateService", { spec: { ...spec, annotations } }).service.id;
  };
  create("wiki", "a.test:80 forward-auth=auth.test,b.test:80 forward-auth=none.test");
  const serviceId = create("sso", "auth.test:80");
  const explain = (role) => {
    const [view, whole] = [api.store.view(), new ProblemScan()];
    whole.step(view, 0, testEpoch);
    const user = { kind: "user", role, stacks: ["wiki"], ports: [], routes: [] };
    const verdicts = whole.forUser({ user, view }).step(view, 0, testEpoch);
    return verdicts.get("authenticator-unavailable/wiki_web").reasons.map(({ why }) => why);
  };
  const missing = "no service has the route none.test";
  expect(explain("viewer")).toEqual([expect.stringContaining("service sso_web"), missing]);
  expect(explain("deployer")).toEqual(["its authenticator auth.test has no healthy task", missing]);
  const task = aTask({ id: "sso", serviceId, status: { state: "RUNNING" } });
  api.change((tx) => tx.create("task", task));
  expect(explain("deployer")).toEqual([missing]);
});
