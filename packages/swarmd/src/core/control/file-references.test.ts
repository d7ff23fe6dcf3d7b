import type { ContainerSpec, DeepPartial, ResourceType } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";

const encode = (text: string) => new TextEncoder().encode(text);

/** The API with secret `key` (id-1), config `site` (id-2) and a templated config `page` (id-3). */
function prepare(page = "{{.Service.Labels.tier}}") {
  const api = new ControlCaller();
  const templating = { name: "golang" };
  api.resultOf("CreateSecret", { spec: { annotations: { name: "key" }, data: encode("hush") } });
  api.resultOf("CreateConfig", { spec: { annotations: { name: "site" }, data: encode("a") } });
  api.resultOf("CreateConfig", {
    spec: { annotations: { name: "page" }, data: encode(page), templating },
  });
  const specOf = (container: DeepPartial<ContainerSpec>) => ({
    annotations: { name: "web", labels: { tier: "front" } },
    task: { container: { image: "busybox", ...container } },
    replicated: { replicas: 1 },
  });
  return { api, specOf };
}

const key = { secretId: "id-1", secretName: "key", file: { name: "key" } };
const site = { configId: "id-2", configName: "site", file: { name: "/etc/site" } };
const page = { configId: "id-3", configName: "page", file: { name: "/www/page" } };

test("a service may reference existing secrets and configs, and valid templates", () => {
  const { api, specOf } = prepare();
  const hostname = "{{.Node.Hostname}}-{{.Task.Slot}}";
  const spec = specOf({ hostname, secrets: [key], configs: [site, page] });
  const { service } = api.resultOf("CreateService", { spec });
  expect(service?.spec.task.container?.hostname).toBe(hostname);
});

test.each<[string, DeepPartial<ContainerSpec>]>([
  ["malformed secret reference", { secrets: [{ ...key, secretId: "" }] }],
  ["malformed config reference", { configs: [{ ...site, configName: "" }] }],
  ["malformed secret reference, no target provided", { secrets: [{ ...key, file: undefined }] }],
  [
    "malformed file config reference, invalid target file name provided",
    { configs: [{ ...site, file: {} }] },
  ],
  [
    "config references 'site' and 'page' have a conflicting target: '/etc/site'",
    { configs: [site, { ...page, file: site.file }] },
  ],
  ["secret not found: other", { secrets: [{ ...key, secretName: "other" }] }],
  [
    "configs not found: gone, page",
    {
      configs: [
        { ...site, configName: "gone" },
        { ...page, configId: "id-2" },
      ],
    },
  ],
  [
    "ContainerSpec: secret key: uid and gid must be numeric",
    { secrets: [{ ...key, file: { name: "key", uid: "www-data" } }] },
  ],
  [
    "ContainerSpec: template in environment variable A: " +
      "line 1: can't evaluate field Nmae: the available fields are ID, Name, Labels; for a literal {{, write {{`{{`}}",
    { env: ["A={{.Service.Nmae}}"] },
  ],
])("%s", (message, container) => {
  const { api, specOf } = prepare();
  const refusal = { ok: false, code: "invalid-argument", message };
  expect(api.call("CreateService", { spec: specOf(container) })).toEqual(refusal);
  const { service } = api.resultOf("CreateService", { spec: specOf({}) });
  const update = { serviceId: service?.id ?? "", serviceVersion: service?.meta.version ?? {} };
  expect(api.call("UpdateService", { ...update, spec: specOf(container) })).toEqual(refusal);
});

test("a credential spec must reference a config with a runtime target, not a file target", () => {
  const { api, specOf } = prepare();
  const privileges = { credentialSpec: { config: "id-2" } };
  const runtime = { configId: "id-2", configName: "site", runtime: {} };
  const refusalOf = (configs: DeepPartial<ContainerSpec>["configs"]) =>
    api.call("CreateService", { spec: specOf({ privileges, configs }) });
  expect([refusalOf([]), refusalOf([site]), refusalOf([{ ...runtime, configId: "id-3" }])]).toEqual(
    Array(3).fill({
      ok: false,
      code: "invalid-argument",
      message:
        "CredentialSpec references config 'id-2', " +
        "but that config isn't in config references with RuntimeTarget",
    }),
  );
  api.resultOf("CreateService", { spec: specOf({ privileges, configs: [runtime] }) });
});

test("a generic runtime references existing secrets and configs by ID, which blocks their removal", () => {
  const { api, specOf } = prepare();
  type References = readonly (readonly [string, ResourceType])[];
  const spec = (references: References) => ({
    ...specOf({}),
    task: {
      generic: { kind: "vm-x", payload: { typeUrl: "t", value: encode("x") } },
      resourceReferences: references.map(([resourceId, resourceType]) => {
        return { resourceId, resourceType };
      }),
    },
  });
  const messageOf = (...references: References) => {
    const created = api.call("CreateService", { spec: spec(references) });
    return created.ok ? "" : created.message;
  };
  expect([messageOf(["id-2", "SECRET"]), messageOf(["x", "VOLUME"])]).toEqual([
    "secret not found: id-2",
    "resource reference to VOLUME x: only secrets and configs can be referenced",
  ]);
  expect(messageOf(["id-1", "SECRET"], ["id-2", "CONFIG"])).toBe("");
  expect(api.call("RemoveSecret", { secretId: "id-1" })).toMatchObject({
    message: "secret 'key' is in use by the following service: web",
  });
});

test("a config whose template cannot be expanded is rejected when a service references it", () => {
  const { api, specOf } = prepare('{{secret "key"}}');
  expect(api.call("CreateService", { spec: specOf({ configs: [page] }) })).toMatchObject({
    code: "invalid-argument",
    message:
      "ContainerSpec: config page cannot be expanded as a template: " +
      "line 1: the task has no such secret or config: refer to it by its target name",
  });
  api.resultOf("CreateService", { spec: specOf({ secrets: [key], configs: [page] }) });
});

test("a rollback to a spec whose references were removed is rejected", () => {
  const { api, specOf } = prepare();
  const created = api.resultOf("CreateService", { spec: specOf({ secrets: [key] }) }).service;
  const update = (index: number, rollback: "NONE" | "PREVIOUS") =>
    api.call("UpdateService", {
      serviceId: created?.id ?? "",
      serviceVersion: { index },
      spec: specOf({}),
      rollback,
    });
  const updated = update(created?.meta.version.index ?? 0, "NONE");
  api.resultOf("RemoveSecret", { secretId: "id-1" });
  const index = updated.ok ? (updated.value.service?.meta.version.index ?? 0) : 0;
  expect(update(index, "PREVIOUS")).toMatchObject({ message: "secret not found: key" });
});
