import { type Problem, Problems } from "@swarmkit/spec/compose";
import { describe, expect, test } from "vitest";
import {
  aPlanInput,
  aPresent,
  aStack,
  aStackService,
  shopLabels,
} from "../../testing/stack-builders.ts";
import { planStack } from "../plan/plan.ts";
import { checkAliases, checkPlan, checkPorts } from "./check-plan.ts";

const place = { file: "compose.yaml", line: 7, column: 3 };

/** What a check has to say, with the line of each. */
function told(check: (problems: Problems) => void) {
  const problems = new Problems();
  check(problems);
  return problems.all.map(format);
}

function format({ kind, place: at, what, why, remedy }: Problem): string {
  return `${kind} in line ${at?.line}: ${what}: ${why}; ${remedy}`;
}

describe("an external object", () => {
  const external = { spec: undefined, place };
  const data = { ...external, key: "key", name: "old-key", isNamed: true };
  const stack = aStack({
    networks: [{ ...external, key: "front", name: "front" }],
    secrets: [{ ...data, source: { kind: "elsewhere" } }],
  });
  const check = (present: ReturnType<typeof aPresent>) => {
    const plan = planStack(aPlanInput(stack, present));
    return told((problems) => checkPlan(plan, stack, present, problems));
  };

  test("with a foreign name is not for a deployer to create", () => {
    const plan = planStack(aPlanInput(stack, aPresent()));
    expect(told((problems) => checkPlan(plan, stack, aPresent(), problems, true))).toEqual([
      expect.stringContaining("does not exist in your stacks; define the network in this stack"),
      expect.stringContaining("does not exist in your stacks; define the secret in this stack"),
    ]);
  });

  test("must exist", () => {
    expect(check(aPresent())).toEqual([
      "error in line 7: networks.front cannot be used: network front does not exist in the swarm; " +
        "create it: swarmctl network create front; if a host has a bridge network of that name, use another name, or, to reach the containers on it, add --driver bridge and constrain the services to that host",
      "error in line 7: secrets.key cannot be used: secret old-key does not exist in the swarm; " +
        "create it: swarmctl secret create old-key FILE",
    ]);
  });

  test("is accepted if it exists", () => {
    const networks = [{ spec: { annotations: { name: "front" } } }];
    const secrets = [{ spec: { annotations: { name: "old-key" } } }];
    expect(check(aPresent({ networks, secrets }))).toEqual([]);
  });
});

test("an explicitly named config cannot change its data", () => {
  const config = { key: "site", name: "site", isNamed: true, place };
  const spec = { annotations: { name: "site" } };
  const stack = aStack({ configs: [{ ...config, spec, source: { kind: "text", text: "new" } }] });
  const present = aPresent({ configs: [{ spec: { ...spec, data: Buffer.from("old") } }] });
  const data = [{ ...config, kind: "config" as const, spec, data: Buffer.from("new") }];
  const plan = planStack(aPlanInput(stack, present, { data }));
  expect(told((problems) => checkPlan(plan, stack, present, problems))).toEqual([
    "error in line 7: config site cannot be changed: it already exists with different data, and a config's data is immutable; " +
      "remove its 'name' field, so that each version gets a generated name",
  ]);
});

describe("a port", () => {
  const port = { targetPort: 80, publishedPort: 80 };
  const publishing = (key: string, ...ports: readonly object[]) =>
    aStackService(key, { place, spec: { endpoint: { ports } } });
  const published = (name: string, labels = {}) => ({
    spec: { annotations: { name, labels } },
    endpoint: { ports: [port] },
  });
  const taken = (service: string) => [
    `error in line 7: services.web.ports cannot be used: service ${service} already publishes port 80; ` +
      "choose another port for one of them",
  ];

  test.each([
    ["of another stack's service", [publishing("web", port)], [published("other")], taken("other")],
    ["of two services", [publishing("db", port), publishing("web", port)], [], taken("shop_db")],
    [
      "that the stack has already",
      [publishing("web", port)],
      [published("shop_web", shopLabels)],
      [],
    ],
    [
      "by another protocol",
      [publishing("web", { ...port, protocol: "UDP" })],
      [published("x")],
      [],
    ],
    ["that is free anywhere", [publishing("web", { targetPort: 80 })], [published("x")], []],
    ["of the node", [publishing("web", { ...port, publishMode: "HOST" })], [published("x")], []],
  ])("%s", (_, services, present, messages) => {
    const stack = aStack({ services });
    const found = told((problems) =>
      checkPorts(aPlanInput(stack, aPresent({ services: present })), problems),
    );
    expect(found).toEqual(messages);
  });
});

test("a name that another stack uses on a shared network is reported", () => {
  const networks = [{ id: "front-id", spec: { annotations: { name: "front" } } }];
  const other = {
    annotations: { name: "blog_db" },
    task: { networks: [{ target: "front-id", aliases: ["db"] }] },
  };
  const on = (target: string) =>
    aStack({
      services: [
        aStackService("db", {
          place,
          spec: {
            annotations: { name: "shop_db" },
            task: { networks: [{ target, aliases: ["db"] }] },
          },
        }),
      ],
    });
  const present = aPresent({ networks, services: [{ spec: other }] });
  expect(told((problems) => checkAliases(on("front"), present, problems))).toEqual([
    'warning in line 7: "db" resolves to two services on network front: blog_db has the same alias; ' +
      "clients should use the name shop_db to reach services.db",
  ]);
  expect(told((problems) => checkAliases(on("shop_default"), present, problems))).toEqual([]);
});
