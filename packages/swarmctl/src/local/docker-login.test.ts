// Real files and programs, as Docker has them.
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { findRegistryAuth } from "./docker-login.ts";

const password = "hunter2?>~";
const account = Buffer.from(`me:${password}`).toString("base64");
let dir: string;
let warnings: string[];
const warn = (text: string): void => void warnings.push(text);

beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "swarmctl-login-"));
});
beforeEach(() => {
  warnings = [];
});
afterAll(() => rmSync(dir, { recursive: true }));

function makeHelper(name: string, script: string): void {
  const path = join(dir, `docker-credential-${name}`);
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, 0o755);
}

async function find(
  configuration: unknown,
  registry = "r.example:5000",
  variable?: string,
): Promise<unknown> {
  const text = typeof configuration === "string" ? configuration : JSON.stringify(configuration);
  writeFileSync(join(dir, "config.json"), text);
  const environment = {
    DOCKER_CONFIG: dir,
    DOCKER_AUTH_CONFIG: variable,
    PATH: `${dir}:${process.env["PATH"]}`,
  };
  const { signal } = new AbortController();
  const found = await findRegistryAuth(registry, {
    environment,
    signal,
    warn,
    helperTimeoutMs: 500,
  });
  if (found === undefined) return undefined;
  expect(found).toMatch(/^[\w-]+=*$/);
  return JSON.parse(Buffer.from(found, "base64url").toString());
}

const mine = { username: "me", password, serveraddress: "r.example:5000" };

test.each([
  ["name and password in one", { auths: { "r.example:5000": { auth: account } } }, mine],
  ["an address", { auths: { "https://r.example:5000/v1/": { auth: account } } }, mine],
  [
    "an identity token",
    { auths: { "r.example:5000": { identitytoken: "t" } } },
    { identitytoken: "t" },
  ],
  ["another registry", { auths: { "r.example": { auth: account } } }, undefined],
  ["an entry that says nothing", { auths: { "r.example:5000": {} } }, undefined],
  ["nothing", {}, undefined],
  ["an empty file", "", undefined],
  ["a file of white space", " \n", undefined],
  ["something else", { auths: ["a"], credsStore: 5, credHelpers: null }, undefined],
])("credentials are found by %s", async (_, configuration, expected) => {
  const found = await find(configuration);
  if (expected === undefined) expect(found).toBeUndefined();
  else expect(found).toMatchObject(expected);
});

test("the default registry has a special key in Docker's configuration", async () => {
  const serveraddress = "https://index.docker.io/v1/";
  const found = await find({ auths: { [serveraddress]: { auth: account } } }, "docker.io");
  expect(found).toMatchObject({ username: "me", serveraddress });
});

test("a registry's credHelpers entry takes precedence over credsStore", async () => {
  makeHelper("all", `read -r server; echo "{\\"Username\\":\\"$1\\",\\"Secret\\":\\"$server\\"}"`);
  makeHelper("one", `echo '{"Username":"<token>","Secret":"t"}'`);
  const credsStore = "all";
  const expected = { username: "get", password: "r.example:5000" };
  expect(await find({ credsStore, auths: { "r.example:5000": {} } })).toMatchObject(expected);
  const credHelpers = { "r.example:5000": "one" };
  expect(await find({ credsStore, credHelpers })).toMatchObject({ identitytoken: "t" });
});

test("a credential helper without credentials for the registry is not an error", async () => {
  makeHelper("empty", "echo credentials not found in native keychain; exit 1");
  expect(await find({ credsStore: "empty" })).toBeUndefined();
});

test.each([
  ["fails", `echo '${password}'; echo '${password}' >&2; exit 3`, "it exited with status 3"],
  ["hangs", "sleep 60", "it timed out after 0.5 s"],
  ["rambles", `echo '${password}'`, "its output is not valid JSON"],
  ["missing", undefined, "the program was not found"],
])("a credential helper that %s is named, but not quoted", async (name, script, why) => {
  if (script !== undefined) makeHelper(name, script);
  const failure = await find({ credsStore: name }).catch((error: unknown) => error);
  expect(failure).toMatchObject({
    name: "CliError",
    message: expect.stringContaining(`docker-credential-${name}`),
    parts: { why: expect.stringContaining(why) },
  });
  expect(String(failure)).not.toContain("hunter2");
});

test("a configuration file with invalid JSON is named, but not quoted", async () => {
  const failure = await find(`{"auth": ${password}`).catch((error: unknown) => error);
  expect(String(failure)).toContain(
    `cannot read ${join(dir, "config.json")}: it is not valid JSON`,
  );
  expect(String(failure)).not.toContain("hunter2");
});

test("a user who has never logged in has no configuration", async () => {
  const environment = { DOCKER_CONFIG: join(dir, "nowhere") };
  const { signal } = new AbortController();
  expect(await findRegistryAuth("r.example", { environment, signal, warn })).toBeUndefined();
});

test("$DOCKER_AUTH_CONFIG takes precedence for the registries that it lists", async () => {
  const variable = JSON.stringify({ auths: { "r.example:5000": { auth: account } } });
  const stored = { auth: btoa("stored:secret") };
  const auths = { "r.example:5000": stored, "other.example": stored };
  for (const configuration of [{ auths }, { credsStore: "missing" }, "{"]) {
    expect(await find(configuration, "r.example:5000", variable)).toMatchObject(mine);
  }
  expect(await find({ auths }, "other.example", variable)).toMatchObject({ username: "stored" });
  expect(await find({}, "r.example", variable)).toBeUndefined();
  expect(warnings).toEqual([]);
});

test("an invalid $DOCKER_AUTH_CONFIG is ignored with a warning that does not quote it", async () => {
  const configuration = { auths: { "r.example:5000": { auth: account } } };
  expect(await find(configuration, "r.example:5000", `{${password}`)).toMatchObject(mine);
  expect(warnings).toEqual(["Warning: ignoring $DOCKER_AUTH_CONFIG: it is not valid JSON\n"]);
});
