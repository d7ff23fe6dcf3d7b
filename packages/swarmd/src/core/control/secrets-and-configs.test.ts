import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Service, Task } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aService, aTask, aVolume } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { refuse } from "../lib/outcome.ts";

const data = new TextEncoder().encode("treasure");
const none = new Uint8Array();
const spec = { annotations: { name: "key", labels: { tier: "front" } }, data };
const invalid = (message: string) => refuse("invalid-argument", message);

test("a secret is stored, and no response contains its data", () => {
  const api = new ControlCaller();
  const answers = [
    api.resultOf("CreateSecret", { spec }).secret,
    api.resultOf("GetSecret", { secretId: "id-1" }).secret,
    api.resultOf("ListSecrets", {}).secrets[0],
    api.resultOf("UpdateSecret", { secretId: "id-1", secretVersion: { index: 1 }, spec }).secret,
  ];
  expect(answers.map((secret) => [secret?.id, secret?.spec])).toEqual(
    Array(4).fill(["id-1", getCodec("SecretSpec").create({ ...spec, data: none })]),
  );
  expect(api.store.view().get("secret", "id-1")?.spec.data).toEqual(data);
});

test("a config is stored, and returned with its data", () => {
  const api = new ControlCaller();
  const created = api.resultOf("CreateConfig", { spec }).config;
  expect(created?.spec.data).toEqual(data);
  expect(api.resultOf("GetConfig", { configId: "id-1" }).config).toEqual(created);
});

describe("lists", () => {
  const api = new ControlCaller();
  for (const [name, tier] of Object.entries({ key: "a", cert: "a", Keyring: "b" })) {
    const annotations = { name, labels: { tier } };
    api.resultOf("CreateSecret", { spec: { annotations, data } });
    api.resultOf("CreateConfig", { spec: { annotations, data } });
  }
  const own = { id: "own", internal: true, spec: { annotations: { name: "own" }, data } };
  api.add("secret", getCodec("Secret").create(own));

  test.each([
    [{}, ["key", "cert", "Keyring"]],
    [{ names: ["KEY"] }, ["key"]],
    [{ namePrefixes: ["key"] }, ["key", "Keyring"]],
    [{ idPrefixes: ["id-3", "id-4"] }, ["cert"]],
    [{ names: ["key"], idPrefixes: ["id-3"] }, ["key", "cert"]],
    [{ labels: { tier: "a" } }, ["key", "cert"]],
    [{ namePrefixes: ["key"], labels: { tier: "b" } }, ["Keyring"]],
  ])("%j finds %j", (filters, names) => {
    const { secrets } = api.resultOf("ListSecrets", { filters });
    expect(secrets.map((secret) => secret.spec.annotations.name)).toEqual(names);
  });

  test("configs are found in the same way", () => {
    const filters = { namePrefixes: ["key"], labels: { tier: "b" } };
    const { configs } = api.resultOf("ListConfigs", { filters });
    expect(configs.map((config) => config.spec.annotations.name)).toEqual(["Keyring"]);
  });
});

test("an invalid spec is rejected", () => {
  const api = new ControlCaller();
  const create = (init: object) => api.call("CreateSecret", { spec: { ...spec, ...init } });
  const named = (name: string) => create({ annotations: { name } });
  const badName = invalid(
    "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, " +
      "and the start and end character must be [a-zA-Z0-9]",
  );
  const badSize = invalid("secret data must be larger than 0 and less than 512000 bytes");
  expect([
    api.call("CreateSecret", {}),
    named(""),
    named("-key"),
    named("key."),
    named("a b"),
    named("k".repeat(65)),
    create({ data: none }),
    create({ data: new Uint8Array(512_000) }),
    create({ driver: {} }),
    create({ templating: { name: "jinja" } }),
  ]).toEqual([
    invalid("invalid argument"),
    invalid("name must be provided"),
    ...Array(4).fill(badName),
    badSize,
    badSize,
    invalid("secret driver must have a name"),
    invalid('unrecognized template type "jinja"; use golang'),
  ]);
  expect(api.store.view().count("secret")).toBe(0);
  expect(api.call("CreateConfig", { spec: { ...spec, data: new Uint8Array(1_024_000) } })).toEqual(
    invalid("config data must be larger than 0 and less than 1024000 bytes"),
  );
});

test("a secret with a driver needs no data, but needs a usable driver", () => {
  const driven = { annotations: { name: "key" }, driver: { name: "vault" } };
  const { secret } = new ControlCaller().resultOf("CreateSecret", { spec: driven });
  expect(secret?.spec.driver?.name).toBe("vault");
  const driverRefusal = refuse("not-found", "no such plugin");
  const api = new ControlCaller({ driverRefusal });
  expect(api.call("CreateSecret", { spec: driven })).toEqual(driverRefusal);
});

test("values just within the limits are accepted", () => {
  const api = new ControlCaller();
  const annotations = { name: `a.${"_".repeat(61)}z` };
  api.resultOf("CreateSecret", { spec: { annotations, data: new Uint8Array(511_999) } });
  api.resultOf("CreateConfig", { spec: { annotations, data: new Uint8Array(1_023_999) } });
});

test("names are unique per kind, ignoring case", () => {
  const api = new ControlCaller();
  api.resultOf("CreateSecret", { spec });
  const again = { ...spec, annotations: { name: "KEY" } };
  expect(api.call("CreateSecret", { spec: again })).toEqual(
    refuse("already-exists", "secret KEY already exists"),
  );
  api.resultOf("CreateConfig", { spec: again });
});

test("only labels can be updated, and only with the latest version", () => {
  const api = new ControlCaller();
  api.resultOf("CreateSecret", { spec });
  const update = (init: object, index = 1) =>
    api.call("UpdateSecret", {
      secretId: "id-1",
      secretVersion: { index },
      spec: { ...spec, ...init },
    });
  const onlyLabels = invalid("only updates to Labels are allowed");
  expect([
    update({ annotations: { name: "other" } }),
    update({ data: new TextEncoder().encode("trinkets") }),
    update({}, 7),
    api.call("UpdateSecret", { secretId: "id-1", spec }),
    api.call("UpdateSecret", { secretId: "id-1", secretVersion: { index: 1 } }),
    api.call("UpdateSecret", { secretId: "x", secretVersion: { index: 1 }, spec }),
  ]).toEqual([
    onlyLabels,
    onlyLabels,
    refuse("unknown", "update out of sequence"),
    invalid("invalid argument"),
    invalid("invalid argument"),
    refuse("not-found", "secret x not found"),
  ]);
  expect(update({ annotations: { name: "key", labels: { tier: "back" } }, data: none }).ok).toBe(
    true,
  );
  expect(api.store.view().get("secret", "id-1")?.spec).toMatchObject({
    annotations: { name: "key", labels: { tier: "back" } },
    data,
  });
});

test("a secret or config that a service uses cannot be removed", () => {
  const secrets = [{ secretId: "id-1", secretName: "key" }];
  const configs = [{ configId: "id-2", configName: "key" }];
  const service = (id: string, container: object) =>
    aService({ id, spec: { annotations: { name: id }, task: { container } } });
  const api = new ControlCaller();
  api.resultOf("CreateSecret", { spec });
  api.resultOf("CreateConfig", { spec });
  api.add("service", service("web", { secrets }), service("app", { secrets, configs }));
  const removals = () => [
    api.call("RemoveSecret", { secretId: "id-1" }),
    api.call("RemoveConfig", { configId: "id-2" }),
  ];
  expect(removals()).toEqual([
    invalid("secret 'key' is in use by the following services: app, web"),
    invalid("config 'key' is in use by the following service: app"),
  ]);
  for (const serviceId of ["web", "app"]) api.resultOf("RemoveService", { serviceId });
  expect(removals()).toEqual(Array(2).fill({ ok: true, value: {} }));
  expect(removals()).toEqual([
    refuse("not-found", "secret id-1 not found"),
    refuse("not-found", "config id-2 not found"),
  ]);
  expect(api.call("RemoveSecret", {})).toEqual(invalid("secret ID must be provided"));
});

describe("a secret or config that a service has replaced", () => {
  const named = { secrets: [{ secretId: "id-1", secretName: "key" }] };
  const aCaller = (service: DeepPartial<Service>, ...tasks: readonly DeepPartial<Task>[]) => {
    const api = new ControlCaller();
    api.resultOf("CreateSecret", { spec });
    api.add("service", aService(service));
    for (const init of tasks) api.add("task", aTask({ spec: { container: named }, ...init }));
    return api;
  };
  const before = { previousSpec: { task: { container: named } } };
  const inUse = "secret 'key' is in use by the following service: web";
  const removal = (api: ControlCaller): string => {
    const outcome = api.call("RemoveSecret", { secretId: "id-1" });
    return outcome.ok ? "removed" : outcome.message;
  };

  test("can be removed once the update has completed", () => {
    for (const state of ["COMPLETED", "ROLLBACK_COMPLETED"] as const) {
      expect(removal(aCaller({ ...before, updateStatus: { state } }))).toBe("removed");
    }
    expect(removal(aCaller(before))).toBe("removed");
  });

  test("cannot be removed while the update may be rolled back", () => {
    for (const state of ["UPDATING", "ROLLBACK_STARTED"] as const) {
      expect(removal(aCaller({ ...before, updateStatus: { state } }))).toBe(
        `${inUse} (its update is in progress and may be rolled back: retry after the update completes)`,
      );
    }
    for (const state of ["PAUSED", "ROLLBACK_PAUSED"] as const) {
      expect(removal(aCaller({ ...before, updateStatus: { state } }))).toBe(
        `${inUse} (its update is paused and may be rolled back: finish or roll back the update first)`,
      );
    }
  });

  test("cannot be removed while a task may still use it", () => {
    const running = { status: { state: "RUNNING" } } as const;
    const replaced = "one of its tasks still uses it: retry after the task is replaced";
    expect(removal(aCaller({}, running))).toBe(`${inUse} (${replaced})`);
    expect(removal(aCaller({}, { ...running, desiredState: "SHUTDOWN" }))).toBe("removed");
    expect(removal(aCaller({}, { status: { state: "FAILED" } }))).toBe("removed");
    expect(removal(aCaller({}, { ...running, serviceId: "gone" }))).toBe("removed");
  });
});

test("a secret that a volume's plugin needs cannot be removed", () => {
  const api = new ControlCaller();
  api.resultOf("CreateSecret", { spec });
  api.add("volume", aVolume({ spec: { secrets: [{ key: "password", secret: "id-1" }] } }));
  expect(api.call("RemoveSecret", { secretId: "id-1" })).toEqual(
    invalid("secret 'key' is in use by volume data"),
  );
});
