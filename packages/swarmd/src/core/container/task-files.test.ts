import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, SecretSpec, Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { resolveFiles } from "./task-files.ts";

const node = { hostname: "alpha", platform: { architecture: "x86_64", os: "linux" } };
const golang = { name: "golang" };

/** Secrets and configs with these specs; their ids are their names. */
function resolve(
  task: Task,
  objects: {
    readonly secrets?: Readonly<Record<string, DeepPartial<SecretSpec>>>;
    readonly configs?: Readonly<Record<string, DeepPartial<SecretSpec>>>;
  },
) {
  const { secrets = {}, configs = {} } = objects;
  const sources = {
    secret: (id: string) =>
      secrets[id] && getCodec("Secret").create({ id, spec: secrets[id] as object }),
    config: (id: string) =>
      configs[id] && getCodec("Config").create({ id, spec: configs[id] as object }),
  };
  return resolveFiles(task, sources, node);
}

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

function secret(name: string, file: object = { name }) {
  return { secretId: name, secretName: name, file };
}

function config(name: string, file: object = { name }) {
  return { configId: name, configName: name, file };
}

test("a generic runtime gets its secrets and configs as files named by ID", () => {
  const resourceReferences = [
    { resourceId: "s1", resourceType: "SECRET" },
    { resourceId: "c1", resourceType: "CONFIG" },
  ] as const;
  const spec = { container: undefined, generic: { kind: "vm" }, resourceReferences };
  const [hush, site] = [bytes("hush"), bytes("site")];
  const objects = { secrets: { s1: { data: hush } }, configs: { c1: { data: site } } };
  expect(resolve(aTask({ spec }), objects)).toEqual({
    ok: true,
    value: [
      { path: "/run/secrets/s1", data: hush, mode: 0o400, uid: 0, gid: 0 },
      { path: "/c1", data: site, mode: 0o400, uid: 0, gid: 0 },
    ],
  });
});

test("each reference is a file with target, mode and owner", () => {
  const container = {
    secrets: [
      secret("key", { name: "key", mode: 0o444 }),
      secret("cert", { name: "/etc/tls/../ssl//cert.pem", uid: "1000", gid: "33", mode: 0o100400 }),
    ],
    configs: [config("site", { name: "site.conf", uid: "0" })],
  };
  const data = bytes("x");
  const files = resolve(aTask({ spec: { container } }), {
    secrets: { key: { data }, cert: { data } },
    configs: { site: { data } },
  });
  expect(files).toEqual({
    ok: true,
    value: [
      { path: "/run/secrets/key", data, mode: 0o444, uid: 0, gid: 0 },
      { path: "/etc/ssl/cert.pem", data, mode: 0o400, uid: 1000, gid: 33 },
      { path: "/site.conf", data, mode: 0, uid: 0, gid: 0 },
    ],
  });
});

test("a template can read the task, its environment and its other files; other bytes are kept", () => {
  const container = {
    env: ["CITY=Köln"],
    secrets: [secret("key")],
    configs: [config("site"), config("raw")],
  };
  const raw = Uint8Array.of(0, 0xff, 0xa0, 0x0a);
  const template = bytes(
    'é {{- /* à */ -}} {{.Node.Hostname}} {{env "CITY"}} {{len (env "CITY")}}{{env "NONE"}} {{secret "key"}} ',
  );
  const files = resolve(aTask({ spec: { container } }), {
    secrets: { key: { data: bytes("{{.Service.Name}}"), templating: golang } },
    configs: {
      site: { data: Uint8Array.of(...template, ...bytes('{{config "raw"}}')), templating: golang },
      raw: { data: raw },
    },
  });
  expect(files.ok && files.value.map(({ path }) => path)).toEqual([
    "/run/secrets/key",
    "/site",
    "/raw",
  ]);
  expect(files.ok && files.value[0]?.data).toEqual(bytes("web"));
  // What a template pulls in is not expanded again.
  const expanded = Uint8Array.of(...bytes("éalpha Köln 5 {{.Service.Name}} "), ...raw);
  expect(files.ok && files.value[1]?.data).toEqual(expanded);
});

test.each([
  [
    "a config that is not there",
    { configs: [config("gone")] },
    "config gone is not on this node: check that it still exists",
  ],
  [
    "a reference without a target",
    { configs: [{ configId: "c", configName: "c" }] },
    "config c has no file target; only file targets are supported",
  ],
  [
    "an owner by name",
    { configs: [config("c", { name: "c", uid: "www" })] },
    "config c: uid and gid must be numeric",
  ],
  [
    "two files at one place",
    { secrets: [secret("s")], configs: [config("c", { name: "/run//secrets/s" })] },
    "two secrets or configs have the same target /run/secrets/s",
  ],
  [
    "another template language",
    { configs: [config("jinja")] },
    'config jinja: unrecognized template type "jinja": use golang',
  ],
  [
    "a template that asks for a file which the task has not",
    { configs: [config("asking")] },
    "config asking cannot be expanded as a template: " +
      "line 2: the task has no such secret or config: refer to it by its target name",
  ],
  [
    "a secret's template, of which nothing is quoted",
    { secrets: [secret("slip")] },
    "secret slip cannot be expanded as a template: line 1",
  ],
])("%s is refused", (_, container, message) => {
  const data = bytes("x");
  const files = resolve(aTask({ spec: { container } }), {
    secrets: { s: { data }, slip: { data: bytes("{{hunter2}}"), templating: golang } },
    configs: {
      c: { data },
      jinja: { data, templating: { name: "jinja" } },
      asking: { data: bytes('\n{{secret "none"}}'), templating: golang },
    },
  });
  expect(files).toEqual({ ok: false, message });
});

test("a config with a runtime target is not mounted as a file", () => {
  const configs = [{ configId: "c", configName: "c", runtime: {} }];
  const files = resolve(aTask({ spec: { container: { configs } } }), {
    configs: { c: { data: bytes("x") } },
  });
  expect(files).toEqual({ ok: true, value: [] });
});
