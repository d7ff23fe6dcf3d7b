// Client secrets, code exchanges and issuer checks, with an issuer that is a real HTTP server.
import { createHash, randomBytes } from "node:crypto";
import { text } from "node:stream/consumers";
import { getCodec } from "@swarmkit/proto";
import type { LoginCode, LoginRule } from "@swarmkit/proto/types";
import { readFindings } from "@swarmkit/spec/admission";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { authenticate } from "../../../core/access/authenticate.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { describeLogins } from "../../../core/users/login.ts";
import {
  addLoginRule,
  readRules,
  removeLoginRule,
  updateLoginRule,
} from "../../../core/users/login-rules.ts";
import { aCluster, testEpoch } from "../../../testing/builders.ts";
import { ControlCaller, localCaller } from "../../../testing/control-caller.ts";
import { FakeIssuer } from "../login/testing/fake-issuer.ts";
import { UserApi } from "./user-api.ts";

const root = { caller: localCaller, signal: new AbortController().signal, drained: async () => {} };
const discovery = "/.well-known/openid-configuration";
const now = () => testEpoch;
const newKey = () => randomBytes(32).toString("hex");
const person = (key: string) => ({
  sub: "1",
  aud: "swarm",
  nonce: `swarmkit:${aCluster().id}:${key}`,
});

let control: ControlCaller;
let api: UserApi;
let issuer: FakeIssuer;

beforeEach(async () => {
  control = new ControlCaller().add("cluster", aCluster());
  api = new UserApi({
    store: {
      readFresh: async () => succeed(control.store.view()),
      write: async (change) => control.write(change),
    },
    ids: control.context.ids,
    clock: { now },
    wallNow: now,
  });
  issuer = Object.assign(await FakeIssuer.start(), { now });
  await addRule("staff", issuer.url);
});

afterEach(() => issuer.stop());

function addRule(name: string, url: string) {
  const rule = getCodec("LoginRule").create({
    name,
    kind: "people",
    issuer: url,
    clientId: "swarm",
    claims: { sub: "1" },
    grant: { role: "viewer" },
  });
  return api.write(addLoginRule, { rule }, root);
}

function changeRule(parts: Partial<LoginRule>, clientSecret?: string) {
  const old = readRules(control.store.view()).find(({ name }) => name === "staff");
  // As an earlier release of swarmctl sends it.
  const rule = getCodec("LoginRule").create({ ...old, redirect: undefined, ...parts });
  return api.writeRule(updateLoginRule, { rule, clientSecret }, root);
}

const listSecrets = () => control.store.view().find("secret", { by: "all" });

/** Returns the requests to the token endpoint. */
function serveTokens(respond: () => Promise<object> | object, methods?: readonly string[]) {
  const requests: object[] = [];
  const document = {
    issuer: issuer.url,
    jwks_uri: `${issuer.url}/keys`,
    token_endpoint: `${issuer.url}/token`,
    userinfo_endpoint: `${issuer.url}/userinfo`,
    token_endpoint_auth_methods_supported: methods,
  };
  issuer.overrides.set(discovery, (response) => response.end(JSON.stringify(document)));
  issuer.overrides.set("/token", async (response) => {
    const form = Object.fromEntries(new URLSearchParams(await text(response.req)));
    requests.push({ ...form, authorization: response.req.headers.authorization });
    const body = await respond();
    response.writeHead("error" in body ? 401 : 200).end(JSON.stringify(body));
  });
  return requests;
}

function sendCode(keyId: string, parts: Partial<LoginCode> = {}, address = "host:1") {
  const code = {
    issuer: issuer.url,
    clientId: "swarm",
    code: "abc",
    codeVerifier: "v".repeat(43),
    redirectUri: "http://localhost:1/callback",
    ...parts,
  };
  const caller = {
    ...localCaller,
    principal: authenticate(control.store.view(), keyId, testEpoch),
    address,
  };
  return api.login({ idToken: "", linkToken: "", rule: "", code }, { ...root, caller });
}

test.each([
  [undefined, { authorization: `Basic ${btoa("swarm:a%2Bb")}` }],
  [["client_secret_post"], { client_id: "swarm", client_secret: "a+b" }],
])(
  "with the methods %j, the leader exchanges a code for its caller's key only",
  async (methods, login) => {
    const key = newKey();
    const requests = serveTokens(
      async () => ({ id_token: await issuer.sign(person(key)) }),
      methods,
    );
    await changeRule({}, "a+b");
    await expect(sendCode(newKey())).rejects.toThrow(/not issued for this swarm and key/);
    expect((await sendCode(key)).user?.rule).toBe("staff");
    expect(requests[1]).toEqual({
      grant_type: "authorization_code",
      code: "abc",
      code_verifier: "v".repeat(43),
      redirect_uri: "http://localhost:1/callback",
      ...login,
    });
  },
);

test("an invalid code causes no request, and a provider's error is not quoted", async () => {
  await changeRule({}, "s3cret");
  issuer.requests.length = 0;
  for (const parts of [
    { issuer: `${issuer.url}/other` },
    { clientId: "SWARM" },
    { code: "x".repeat(20_000) },
    { codeVerifier: "" },
    { redirectUri: "x" },
  ])
    await expect(sendCode(newKey(), parts)).rejects.toMatchObject({ code: "permission-denied" });
  expect(issuer.requests).toEqual([]);
  for (const [error, shown] of [
    ["invalid_client", "invalid_client"],
    ["s3cret", "no ID token"],
  ]) {
    serveTokens(() => ({ error, error_description: "s3cret is wrong" }));
    const { message } = await sendCode(newKey()).catch((it) => it);
    expect(message).toContain(`returned ${shown} for the code`);
    expect(message).not.toContain("s3cret");
  }
});

test.each([
  ["one source IP", () => "host:1", 16],
  ["all clients", (index: number) => `host${index}:1`, 64],
])("the exchanges of %s are limited", async (_, addressOf, limit) => {
  const requests = serveTokens(() => ({ error: "invalid_grant" }));
  await changeRule({}, "s3cret");
  await Promise.allSettled(
    Array.from({ length: 70 }, (_, index) => sendCode(newKey(), {}, addressOf(index))),
  );
  expect(requests).toHaveLength(limit);
  // Past failures count for nothing, because the visitors of the web UI share an address.
  for (let count = 0; count < 40; count += 1)
    await expect(sendCode(newKey(), {}, addressOf(0))).rejects.toThrow(/invalid_grant/);
});

test("a new rule cannot replace the secret that other rules use", async () => {
  await changeRule({}, "s3cret");
  const [staff] = readRules(control.store.view());
  const add = (clientSecret: string) =>
    api.write(addLoginRule, { rule: { ...staff, name: "other" }, clientSecret }, root);
  for (const wrong of ["wrong", ""]) await expect(add(wrong)).rejects.toThrow(/rule staff uses/);
  await add("s3cret");
  await changeRule({}, "next");
});

test("a client's settings survive updates that omit them, and its secret never follows a rule", async () => {
  await changeRule({ redirect: "localhost:8400" }, "s3cret");
  await addRule("another", `${issuer.url}/`);
  await changeRule({ scopes: ["groups"] });
  expect(describeLogins(control.store.view()).providers).toMatchObject([
    { redirect: "localhost:8400", hasClientSecret: true },
  ]);
  const moved = `${issuer.url}/moved`;
  expect((await changeRule({ issuer: moved, redirect: "" })).rule).toMatchObject({
    hasClientSecret: undefined,
    redirect: undefined,
  });
  await expect(sendCode(newKey(), { issuer: moved })).rejects.toThrow(/no login rule has a secret/);
  expect(listSecrets()).toMatchObject([{ internal: true }]);
  await api.write(removeLoginRule, { name: "another" }, root);
  expect(listSecrets()).toEqual([]);
  for (const change of [() => changeRule({}, ""), () => changeRule({ clientId: "other" })]) {
    await changeRule({}, "s3cret");
    await change();
    expect(listSecrets()).toEqual([]);
  }
});

test.each<[Partial<LoginRule>, string, RegExp]>([
  [{ redirect: "example.test" }, "", /invalid redirect/],
  [{ redirect: "localhost:65536" }, "", /invalid redirect/],
  [{}, "two\nlines", /must be one line/],
  [{ kind: "ci", clientId: "" }, "s3cret", /only to rules for people/],
])("the settings %j with the secret %j are refused", async (parts, secret, expected) => {
  await expect(changeRule(parts, secret)).rejects.toThrow(expected);
});

test("a new issuer is refused only if its document names another one", async () => {
  await changeRule({ scopes: ["groups"] });
  expect(issuer.requests).toEqual([]);
  expect(readFindings(await changeRule({ issuer: `${issuer.url}/` }))).toEqual([]);
  expect(readFindings(await changeRule({ issuer: `${issuer.url}/later` }))).toMatchObject([
    { code: "issuer-unchecked", reason: expect.stringContaining("HTTP status 401") },
  ]);
  issuer.overrides.set(discovery, (response) => response.end('{"issuer":"https://other.test"}'));
  await expect(changeRule({ issuer: issuer.url })).rejects.toThrow(
    /names the issuer "https:..other/,
  );
  expect(readRules(control.store.view())[0]?.issuer).toBe(`${issuer.url}/later`);
});

describe("a token that lacks a claim of a rule", () => {
  const ops = { sub: "1", groups: ["ops"] };
  const email = "ann@example.test";
  const atHash = createHash("sha256").update("access").digest().subarray(0, 16);

  /** Returns the role or the refusal, and the credentials of each request to UserInfo. */
  async function logIn(rule: LoginRule["claims"], token: object, info?: object, sent?: string) {
    const key = newKey();
    const idToken = await issuer.sign({ ...person(key), ...token });
    serveTokens(() => ({ id_token: idToken, access_token: "access" }));
    const asked: unknown[] = [];
    issuer.overrides.set("/userinfo", (response) => {
      asked.push(response.req.headers.authorization);
      response.writeHead(info ? 200 : 503).end(JSON.stringify(info));
    });
    const grant = getCodec("UserGrant").create({ role: "admin" });
    await changeRule({ claims: rule, grant }, sent === undefined ? "s3cret" : "");
    const principal = authenticate(control.store.view(), key, testEpoch);
    const call = { ...root, caller: { ...localCaller, principal } };
    const login =
      sent === undefined
        ? sendCode(key)
        : api.login({ idToken, accessToken: sent, linkToken: "", rule: "", code: undefined }, call);
    const result = await login.then(({ user }) => user?.grant?.role, String);
    return { result, asked };
  }

  test.each<[LoginRule["claims"], object, object | undefined, RegExp, number]>([
    [{ groups: "ops" }, {}, ops, /^admin$/, 1],
    [{ "a.b": "c" }, { a: {} }, { sub: "1", a: { b: ["c"] } }, /^admin$/, 1],
    [{ groups: "ops" }, {}, { ...ops, sub: "2" }, /another subject/, 1],
    [{ groups: "ops" }, {}, { groups: ["ops"] }, /another subject/, 1],
    [{ groups: "ops" }, {}, undefined, /groups is missing.*HTTP status 503/, 1],
    [{ groups: "ops" }, { groups: ["ops"] }, ops, /^admin$/, 0],
    [{ groups: "ops" }, { groups: ["staff"] }, ops, /required value/, 0],
    [{ groups: "ops", hd: "a" }, { hd: "b" }, { ...ops, hd: "a" }, /no login rule/, 0],
    [{ groups: "ops" }, { nonce: "other" }, ops, /not issued for this swarm/, 0],
    [{ email }, { email }, { sub: "1", email, email_verified: true }, /^admin$/, 1],
    [{ email }, { email }, { sub: "1", email: "b@c", email_verified: true }, /not verified/, 1],
    [{ email }, { email_verified: true }, { sub: "1", email }, /not verified/, 1],
    [{ email }, { email, email_verified: false }, ops, /not verified/, 0],
  ])("rule %j, token %j, UserInfo %j", async (rule, token, info, expected, requests) => {
    expect(await logIn(rule, token, info)).toEqual({
      result: expect.stringMatching(expected),
      asked: Array(requests).fill("Bearer access"),
    });
  });

  test.each([
    [{ at_hash: atHash.toString("base64url") }, "access", /^admin$/],
    [{ at_hash: atHash.toString("base64url") }, "of-another-client", /at_hash/],
    [{}, "access", /at_hash/],
    [{}, "", /no valid access token/],
  ])("a public client with %j and the access token %j", async (token, sent, expected) => {
    const { asked, result } = await logIn({ groups: "ops" }, token, ops, sent);
    expect(result).toMatch(expected);
    expect(asked).toHaveLength(result === "admin" ? 1 : 0);
  });

  test("another rule still matches while UserInfo is down", async () => {
    await addRule("everyone", issuer.url);
    expect((await logIn({ groups: "ops" }, {})).result).toBe("viewer");
  });
});
