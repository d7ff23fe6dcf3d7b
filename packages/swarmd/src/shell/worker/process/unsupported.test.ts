import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { toCommandTask } from "./generic-runtime.ts";
import { findUnsupported } from "./unsupported.ts";

const command = ["true"];

test("empty settings, as Docker's CLI sends them, are accepted", () => {
  const asked = { dnsConfig: {}, privileges: {}, healthcheck: {} };
  expect(findUnsupported(aTask({ spec: { container: { command, ...asked } } }))).toBeUndefined();
});

test.each([
  [{ dnsConfig: { nameservers: ["10.0.0.1"] } }, /^DNS configuration/],
  [{ privileges: { selinuxContext: { disable: true } } }, /^a security profile/],
  [{ dir: "work" }, /^the working directory is not an absolute path/],
  [{ env: ["A\0B"] }, /NUL byte/],
  [{ env: ["spring.port=1"] }, /^environment variable names may contain only/],
  [{ stopSignal: "SIGNO" }, /^the stop signal is invalid/],
  [{ healthcheck: { test: ["CMD"] } }, /^the health check must be CMD/],
  [{ healthcheck: { test: ["NO", "x"] } }, /^the health check must be CMD/],
  [{ healthcheck: { interval: { seconds: -1, nanos: 0 } } }, /at least 1 ms/],
  [{ healthcheck: { timeout: { seconds: 0, nanos: 1 } } }, /at least 1 ms/],
  [{ oomScoreAdj: -1001 }, /^the OOM score/],
  [{ ulimits: [{ name: "nofile", soft: 3, hard: 2 }] }, /^a ulimit has an unknown name/],
  [{ ulimits: [{ name: "nofile", soft: -1, hard: 2 }] }, /^a ulimit has an unknown name/],
  [{ ulimits: [{ name: "no-such", soft: 1, hard: 2 }] }, /^a ulimit has an unknown name/],
])("container-only settings are rejected: %j", (asked, reason) => {
  const task = aTask({ spec: { container: { command, ...asked } } });
  expect(findUnsupported(task)).toMatch(reason);
});

test.each([
  [{ resources: { swapBytes: { value: 0 } } }, /^a swap limit requires a container/],
  [{ container: undefined, generic: { kind: "../vm" } }, /invalid task kind/],
  [{ container: undefined, attachment: { containerId: "c" } }, /^attaching containers/],
  [{ container: undefined }, /^the task does not specify/],
])("a task that requests an unavailable feature is rejected: %j", (spec, reason) => {
  const task = toCommandTask(aTask({ spec: { container: { command }, ...spec } }));
  expect(findUnsupported(task)).toMatch(reason);
});

test.each([
  ["host", {}, undefined],
  ["front", {}, "a network other than host requires a container"],
  ["ingress", { ingress: true }, "the routing mesh is not supported on this node"],
])("only the host network is supported: %s %j", (name, spec, reason) => {
  const network = { spec: { annotations: { name }, ...spec } };
  const task = aTask({ spec: { container: { command } }, networks: [{ network }] });
  const refusal = findUnsupported(task);
  if (reason === undefined) expect(refusal).toBeUndefined();
  else expect(refusal).toContain(reason);
});

test.each([
  ["none", {}, "log driver none"],
  ["json-file", { "max-size": "1m" }, "a log driver option"],
])("log drivers that send logs elsewhere are rejected: %s %j", (name, options, what) => {
  const task = aTask({ spec: { container: { command } }, logDriver: { name, options } });
  expect(findUnsupported(task)).toContain(`${what} requires a container`);
});

test.each([
  [8080, 8080, undefined],
  [8080, 0, undefined],
  [80, 8080, "cannot map port 8080 to port 80: "],
])(
  "the published port must equal the target port: %i as %i",
  (targetPort, publishedPort, reason) => {
    const ports = [{ targetPort, publishedPort, publishMode: "HOST" }] as const;
    const task = aTask({ spec: { container: { command } }, endpoint: { ports } });
    const refusal = findUnsupported(task);
    if (reason === undefined) expect(refusal).toBeUndefined();
    else expect(refusal).toContain(reason);
  },
);
