// What clients are told of a bad body, in the daemon's own words.
import { expect, test } from "vitest";
import type { Parsed } from "../../template/parsed.ts";
import type { JsonValue } from "./json-value.ts";
import { readNodeSpec } from "./node-spec.ts";
import { parseJson } from "./parse-json.ts";
import { readConfigSpec, readSecretSpec } from "./secret-and-config-spec.ts";
import { readServiceSpec } from "./service-spec.ts";
import { readSwarmSpec } from "./swarm-spec.ts";

type Read = (json: JsonValue, request: { readonly apiVersion: number }) => Parsed<unknown>;

function messageOf(read: Read, body: unknown, apiVersion = 52): string | undefined {
  const json = parseJson(JSON.stringify(body));
  const result = json.ok ? read(json.value, { apiVersion }) : json;
  return result.ok ? undefined : result.message;
}

const container = { ContainerSpec: { Image: "i" } };

test.each([
  [{}, "mismatched Runtime and *Spec fields"],
  [{ TaskTemplate: { Runtime: "plugin" } }, "mismatched Runtime and *Spec fields"],
  [{ TaskTemplate: { NetworkAttachmentSpec: {}, Runtime: "attachment" } }, "unsupported runtime"],
  [{ TaskTemplate: { ...container, Runtime: "x" } }, "unsupported runtime"],
  [
    { TaskTemplate: { PluginSpec: {}, Runtime: "plugin" }, Mode: { Replicated: { Replicas: 2 } } },
    "plugins must not use replicated mode",
  ],
  [
    { TaskTemplate: container, Mode: { Global: {}, GlobalJob: {} } },
    "must specify only one service mode",
  ],
  [{ TaskTemplate: container, EndpointSpec: { Mode: "VIP" } }, 'invalid resolution mode: "VIP"'],
  [
    { TaskTemplate: container, UpdateConfig: { Order: "STOP_FIRST" } },
    "unrecognized update order STOP_FIRST",
  ],
  [
    { TaskTemplate: container, RollbackConfig: { FailureAction: "x" } },
    "unrecognized update failure action x",
  ],
])("a service of %j is refused", (body, message) => {
  expect(messageOf(readServiceSpec, body)).toBe(message);
});

test.each([
  [{ RestartPolicy: { Condition: "always" } }, 'invalid RestartCondition: "always"'],
  [{ Resources: { SwapBytes: 0 } }, "memory swap provided, but no memory-limit was set"],
])("a task with %j is refused", (task, message) => {
  expect(messageOf(readServiceSpec, { TaskTemplate: { ...container, ...task } })).toBe(message);
});

const oneOf = 'must either provide "file", "registry", or "config" for credential spec';

test.each([
  [{ Mounts: [{ Type: "image" }] }, 'invalid MountType: "image"'],
  [{ Mounts: [{ BindOptions: { Propagation: "x" } }] }, 'invalid MountPropagation: "x"'],
  [{ Configs: [{ ConfigID: "c" }] }, "invalid Config: either File or Runtime should be set"],
  [
    { Configs: [{ File: {}, Runtime: {} }] },
    "invalid Config: cannot specify both File and Runtime",
  ],
  [{ Privileges: { CredentialSpec: {} } }, `invalid CredentialSpec: ${oneOf}`],
  [
    { Privileges: { CredentialSpec: { Config: "a", File: "b" } } },
    'invalid CredentialSpec: cannot specify both "config" and "file" credential specs',
  ],
  [
    { Privileges: { CredentialSpec: { Config: "a", File: "b", Registry: "c" } } },
    'invalid CredentialSpec: cannot specify both "config", "file", and "registry" credential specs',
  ],
])("a container with %j is refused", (spec, message) => {
  const body = { TaskTemplate: { ContainerSpec: { Image: "i", ...spec } } };
  expect(messageOf(readServiceSpec, body)).toBe(message);
});

test.each([
  ["x", "string into Go value of type swarm.ServiceSpec"],
  [{ Name: 1 }, "number 1 into Go struct field ServiceSpec.Annotations.Name of type string"],
  [
    { taskTemplate: { forceupdate: -1 } },
    "number -1 into Go struct field TaskSpec.TaskTemplate.ForceUpdate of type uint64",
  ],
  [
    { TaskTemplate: { ContainerSpec: { Env: "A=1" } } },
    "string into Go struct field ContainerSpec.TaskTemplate.ContainerSpec.Env of type []string",
  ],
  [
    { TaskTemplate: { ContainerSpec: { StopGracePeriod: "10s" } } },
    "string into Go struct field ContainerSpec.TaskTemplate.ContainerSpec.StopGracePeriod of type time.Duration",
  ],
  [
    { Mode: { Replicated: { Replicas: 1.5 } } },
    "number 1.5 into Go struct field ReplicatedService.Mode.Replicated.Replicas of type uint64",
  ],
  [
    { Labels: [] },
    "array into Go struct field ServiceSpec.Annotations.Labels of type map[string]string",
  ],
  [
    { Labels: { a: true } },
    "bool into Go struct field ServiceSpec.Annotations.Labels of type string",
  ],
])("type errors in %j are reported first", (body, message) => {
  expect(messageOf(readServiceSpec, body)).toBe(`invalid JSON: json: cannot unmarshal ${message}`);
});

test("invalid specs of other objects are rejected", () => {
  expect(messageOf(readNodeSpec, { Availability: "active" })).toBe('invalid Role: ""');
  expect(messageOf(readNodeSpec, { Role: "boss" })).toBe('invalid Role: "boss"');
  expect(messageOf(readNodeSpec, { Role: "worker" })).toBe('invalid Availability: ""');
  expect(messageOf(readSwarmSpec, { Name: "x" })).toBe('swarm spec must be named "default"');
  const authorities = { CAConfig: { ExternalCAs: [{ Protocol: "x" }] } };
  expect(messageOf(readSwarmSpec, authorities)).toBe('invalid protocol: "x"');
  const templating = { Templating: { Name: "golang" } };
  expect(messageOf(readSecretSpec, templating, 36)).toBe(
    "secret templating is not supported on the specified API version: 1.36",
  );
  expect(messageOf(readConfigSpec, templating, 37)).toBe(undefined);
  expect(messageOf(readConfigSpec, { Data: "YWJj*" })).toBe(
    "invalid JSON: illegal base64 data at input byte 4",
  );
});
