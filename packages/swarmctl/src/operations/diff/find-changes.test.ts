import { describe, expect, test } from "vitest";
import { aSpec, shopLabels } from "../../testing/stack-builders.ts";
import { findChanges } from "./find-changes.ts";

const imageLabel = "com.docker.stack.image";
const dependenciesLabel = "swarmkit.ts.depends-on";
const labelled = (labels: Readonly<Record<string, string>>) => ({
  annotations: { name: "shop_web", labels: { ...shopLabels, ...labels } },
});

describe("tasks are replaced after a change of", () => {
  const digest = "@sha256:".padEnd(72, "a");
  test.each([
    ["image web:1 → web:2", { container: { image: "web:2" } }],
    [
      "image web:1 → web:1@aaaaaaaaaaaa (same tag, contents may differ)",
      { container: { image: `web:1${digest}` } },
    ],
    ["command", { container: { args: ["serve"] } }],
    ["entrypoint", { container: { command: ["serve"] } }],
    ["environment (A, TOKEN)", { container: { env: ["TOKEN=hush", "A"] } }],
    ["volumes", { container: { mounts: [{ type: "VOLUME", target: "/d" }] } }],
    ["user", { container: { user: "web" } }],
    ["hostname", { container: { hostname: "web" } }],
    ["extra_hosts", { container: { hosts: ["10.0.0.5 db"] } }],
    ["healthcheck", { container: { healthcheck: { test: ["NONE"] } } }],
    ["secrets", { container: { secrets: [{ secretId: "a" }] } }],
    ["labels", { container: { labels: { public: "" } } }],
    ["deploy.resources", { container: { pidsLimit: 5 }, resources: { limits: { nanoCpus: 1 } } }],
    ["deploy.restart_policy", { restart: { condition: "NONE" } }],
    ["deploy.placement", { placement: { maxReplicas: 1 } }],
    ["deploy.placement", { placement: { platforms: [{ os: "linux" }] } }],
    [
      "image web:1 → web:2",
      { container: { image: "web:2" }, placement: { platforms: [{ os: "linux" }] } },
    ],
    ["logging", { logDriver: { name: "syslog" } }],
    ["networks", { networks: [{ target: "a" }] }],
    ["forced restart", { forceUpdate: 1 }],
  ] as const)("%s", (field, task) => {
    expect(findChanges(aSpec(), aSpec({ task }))).toEqual({ fields: [field], replacesTasks: true });
  });
});

describe("tasks keep running after a change of", () => {
  test.each([
    ["deploy.replicas 1 → 3", { replicated: { replicas: 3 } }],
    ["deploy.labels", labelled({ tier: "front" })],
    ["deploy.labels", labelled({ public: "" })],
    ["depends_on", labelled({ [dependenciesLabel]: "shop_db=healthy" })],
    // Who made the service has not noted what the file calls its image.
    ["image", labelled({ [imageLabel]: "web:1" })],
    ["deploy.update_config", { update: { parallelism: 2 } }],
    ["deploy.rollback_config", { rollback: { parallelism: 2 } }],
    ["ports", { endpoint: { ports: [{ targetPort: 80 }] } }],
  ])("%s", (field, parts) => {
    const { fields, replacesTasks } = findChanges(aSpec(), aSpec(parts));
    expect([fields, replacesTasks]).toEqual([[field], false]);
  });
});

test("changing a service's ports replaces its tasks", () => {
  const onPort = (targetPort: number) => aSpec({ endpoint: { ports: [{ targetPort }] } });
  expect(findChanges(onPort(80), onPort(81))).toEqual({ fields: ["ports"], replacesTasks: true });
});

test("each changed key is listed once, without environment values", () => {
  const before = aSpec({ task: { container: { env: ["A=1", "B=old", "C=3"] } } });
  const after = aSpec({
    ...labelled({ [imageLabel]: "web:2" }),
    task: { container: { image: "web:2", env: ["A=1", "B=new", "D=4"] } },
  });
  const { fields } = findChanges(before, after);
  expect([...fields].sort()).toEqual(["environment (B, C, D)", "image web:1 → web:2"]);
});
