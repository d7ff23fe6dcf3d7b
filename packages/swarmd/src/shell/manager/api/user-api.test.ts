// Logins with ID tokens from an issuer that is a real HTTP server.
import { randomBytes } from "node:crypto";
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, LoginResponse, LoginRule } from "@swarmkit/proto/types";
import * as fc from "fast-check";
import { SignJWT, UnsecuredJWT } from "jose";
import { afterEach, beforeEach, expect, test } from "vitest";
import { authenticate } from "../../../core/access/authenticate.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { addLoginRule, removeLoginRule } from "../../../core/users/login-rules.ts";
import { revokeUser } from "../../../core/users/users.ts";
import { aCluster, testEpoch } from "../../../testing/builders.ts";
import { ControlCaller, localCaller } from "../../../testing/control-caller.ts";
import { createRootAuthority } from "../../tls/x509.ts";
import { FakeIssuer, githubClaims, gitlabClaims } from "../login/testing/fake-issuer.ts";
import { issueLocalhost } from "../registry/testing/mock-registry.ts";
import type { Call } from "./call.ts";
import { UserApi } from "./user-api.ts";

const root: Call = {
  caller: localCaller,
  signal: new AbortController().signal,
  drained: async () => {},
};
const audience = `swarmkit:${aCluster().id}`;
const discovery = "/.well-known/openid-configuration";
const minuteMs = 60_000;

let now: number;
let control: ControlCaller;
let api: UserApi;
let issuer: FakeIssuer;
let addresses: number;

/** A new leader has the store, and nothing that the previous one kept in memory. */
function elect(): void {
  api = new UserApi({
    store: {
      readFresh: async () => succeed(control.store.view()),
      write: async (change) => control.write(change),
    },
    ids: control.context.ids,
    clock: { now: () => now },
    wallNow: () => now,
  });
}

beforeEach(async () => {
  [now, addresses, control] = [testEpoch, 0, new ControlCaller().add("cluster", aCluster())];
  elect();
  issuer = await FakeIssuer.start();
  issuer.now = () => now;
  await addRule({ name: "staff", claims: { groups: "staff" } });
});

afterEach(() => issuer.stop());

function addRule(parts: DeepPartial<LoginRule>): Promise<unknown> {
  const defaults = {
    kind: "people",
    issuer: issuer.url,
    clientId: parts.kind ? "" : "swarm",
    grant: { role: "viewer" },
  };
  return api.write(
    addLoginRule,
    { rule: getCodec("LoginRule").create({ ...defaults, ...parts }) },
    root,
  );
}

const newKey = (): string => randomBytes(32).toString("hex");
const person = (keyId: string, more: object = {}): object => ({
  sub: "1",
  aud: "swarm",
  nonce: `${audience}:${keyId}`,
  groups: ["staff"],
  ...more,
});
const principalOf = (keyId: string) => authenticate(control.store.view(), keyId, now);

function logIn(
  keyId: string,
  idToken: string,
  { rule = "", address = "" } = {},
): Promise<LoginResponse> {
  addresses += 1;
  const caller = {
    principal: principalOf(keyId),
    nodeId: "",
    role: undefined,
    address: address || `host${addresses}:1`,
  };
  return api.login({ idToken, linkToken: "", rule }, { ...root, caller });
}

async function logInAs(more: object, rule = ""): Promise<LoginResponse["user"]> {
  const key = newKey();
  return (await logIn(key, await issuer.sign(person(key, more)), { rule })).user;
}

test("a person's token registers the caller's key for 12 hours", async () => {
  const key = newKey();
  const { user } = await logIn(
    key,
    await issuer.sign(person(key, { email: "Ann@example.com", email_verified: true })),
  );
  expect(user).toMatchObject({
    name: expect.stringMatching(/^ann@example\.com#[0-9a-f]{12}$/),
    rule: "staff",
  });
  expect(principalOf(key)).toMatchObject({ role: "viewer", expiresAt: testEpoch + 720 * minuteMs });
});

test("without a token, a guest learns only the providers for people", async () => {
  await addRule({ name: "ops", claims: { groups: "ops" }, scopes: ["groups"] });
  await addRule({
    name: "ci",
    kind: "ci",
    issuer: "https://ci.example.test",
    claims: { sub: "x" },
  });
  const scopes = ["openid", "email", "profile", "groups"];
  expect(await logIn("", "")).toEqual({
    audience,
    providers: [{ issuer: issuer.url, clientId: "swarm", scopes, caCertificates: "" }],
  });
});

const seconds = testEpoch / 1000;
const signed = (more: object) => (key: string) => issuer.sign(person(key, more));

test.each<[string, (key: string) => Promise<string> | string, RegExp]>([
  [
    "an issuer that no rule names",
    (key) => signed({ iss: `${issuer.url}/other` })(key),
    /no login rule names its issuer/,
  ],
  ["another client", signed({ aud: "other" }), /not issued for this swarm/],
  [
    "another authorized party",
    signed({ aud: ["swarm", "other"], azp: "other" }),
    /not issued for this swarm/,
  ],
  [
    "several audiences and no authorized party",
    signed({ aud: ["swarm", "other"] }),
    /not issued for this swarm/,
  ],
  [
    "another key",
    signed({ nonce: `${audience}:${newKey()}` }),
    /not issued for this swarm and key/,
  ],
  [
    "another swarm",
    (key) => signed({ nonce: `swarmkit:other:${key}` })(key),
    /not issued for this swarm/,
  ],
  ["no nonce", signed({ nonce: undefined }), /not issued for this swarm and key/],
  ["a past expiry", signed({ exp: seconds - 61 }), /"exp" claim/],
  ["no expiry", signed({ exp: undefined }), /missing required "exp"/],
  ["no subject", signed({ sub: undefined }), /missing required "sub"/],
  ["an empty subject", signed({ sub: "" }), /no subject/],
  ["no time of issue", signed({ iat: undefined }), /missing required "iat"/],
  ["a time of issue in the future", signed({ iat: seconds + 120 }), /"iat" claim/],
  ["an age above the limit", signed({ iat: seconds - 601 }), /more than 10 minutes ago/],
  [
    "no matching claim",
    signed({ groups: ["staffer"] }),
    /no login rule matches.*groups=\["staffer"\]/,
  ],
  ["no signature", (key) => new UnsecuredJWT(issuer.complete(person(key))).encode(), /"alg"/],
  [
    "HS256 with the public key as its secret",
    (key) =>
      new SignJWT(issuer.complete(person(key)))
        .setProtectedHeader({ alg: "HS256" })
        .sign(Buffer.from(issuer.publicKey.export({ type: "spki", format: "pem" }))),
    /"alg"/,
  ],
  [
    "the signature of another token",
    async (key) =>
      (await signed({})(key)).replace(/[^.]*$/, "") + (await signed({})(key)).split(".")[2],
    /signature verification failed/,
  ],
])("a token with %s is refused, and is not repeated in the error", async (_, create, expected) => {
  const key = newKey();
  const token = await create(key);
  const error = await logIn(key, token).catch((caught) => caught);
  expect(error).toMatchObject({
    code: "permission-denied",
    message: expect.stringMatching(expected),
  });
  expect(error.message).not.toContain(token.split(".")[1]);
  expect(principalOf(key).kind).toBe("guest");
  expect(issuer.requests.filter((path) => path.includes("other"))).toEqual([]);
});

test("no damaged token logs in or causes an internal error", async () => {
  const key = newKey();
  const token = await issuer.sign(person(key));
  // The last character of a segment has unused bits.
  const damaged = fc
    .tuple(fc.nat(token.length - 3), fc.string({ minLength: 1 }))
    .map(([at, text]) => `${token.slice(0, at)}A${text}${token.slice(at)}`);
  const odd = fc.jsonValue().map((iss) => new UnsecuredJWT({ iss } as never).encode());
  await fc.assert(
    fc.property(fc.oneof(damaged, odd, fc.string({ minLength: 1 })), async (text) => {
      await expect(logIn(key, text)).rejects.toMatchObject({ code: "permission-denied" });
    }),
    { seed: 20_261_231, numRuns: 300 },
  );
});

test.each([
  ["with", {}],
  ["without", { jti: undefined }],
])("a token %s an ID cannot be replayed", async (_, more) => {
  const key = newKey();
  const token = await issuer.sign(person(key, more));
  const { user } = await logIn(key, token);
  const replay = () => expect(logIn(key, token)).rejects.toThrow(/already been used/);
  await replay();
  await api.write(revokeUser, { name: user?.name ?? "", keyId: "" }, root);
  elect();
  await replay();
  await api.write(removeLoginRule, { name: "staff" }, root);
  await addRule({ name: "staff", claims: { groups: "staff" } });
  await replay();
  expect(principalOf(key).kind).toBe("guest");
});

test("an email address counts only if it is verified, and no subject can take another's name", async () => {
  await addRule({ name: "ann", claims: { email: "ann@example.com" }, grant: { role: "admin" } });
  const ann = await logInAs({ email: "ann@example.com", email_verified: true });
  const unverified = await logInAs({
    sub: "2",
    email: "ann@example.com",
    preferred_username: ann?.name,
  });
  const twin = await logInAs({ sub: "3", email: "ann@example.com", email_verified: true });
  expect([ann?.rule, unverified?.rule]).toEqual(["ann", "staff"]);
  expect(unverified?.name).toMatch(/^ann_example\.com_\w+#\w{12}$/);
  expect(twin?.name).not.toBe(ann?.name);
  await expect(api.write(revokeUser, { name: "ann@example.com", keyId: "" }, root)).rejects.toThrow(
    /ambiguous/,
  );
  await logInAs({ email: "renamed@example.com", email_verified: true });
  expect(
    (await api.write(revokeUser, { name: ann?.name ?? "", keyId: "" }, root)).keyIds,
  ).toHaveLength(2);
});

test("the strongest role wins, with the stacks of all its rules, unless the client chooses", async () => {
  for (const name of ["z", "y"])
    await addRule({ name, claims: { groups: "dev" }, grant: { role: "deployer", stacks: [name] } });
  const groups = ["staff", "dev"];
  expect((await logInAs({ groups }))?.grant?.stacks).toEqual(["y", "z"]);
  expect((await logInAs({ groups }, "z"))?.grant?.stacks).toEqual(["z"]);
  await expect(logInAs({}, "z")).rejects.toThrow(/requested login rule does not match/);
});

test("a GitHub job logs in for an hour, only from its repository and branch, and only with its own key", async () => {
  await addRule({
    name: "hub",
    kind: "github",
    claims: { repository_id: "74", ref: "refs/heads/main" },
  });
  const key = newKey();
  const attempt = async (more: object) =>
    logIn(key, await issuer.sign({ ...githubClaims, aud: `${audience}:${key}`, ...more }));
  for (const more of [{ repository_id: "75" }, { ref: "refs/heads/dev" }])
    await expect(attempt(more)).rejects.toThrow(/no login rule matches/);
  for (const aud of [audience, `${audience}:${newKey()}`, [`${audience}:${key}`, "other"]])
    await expect(attempt({ aud })).rejects.toThrow(/not issued for/);
  expect((await attempt({})).user?.name).toMatch(/^github:acme\/shop#/);
  expect(principalOf(key)).toMatchObject({ expiresAt: testEpoch + 60 * minuteMs });
});

test("a bearer token of GitLab works once in its whole life, and only in its swarm", async () => {
  await addRule({
    name: "lab",
    kind: "gitlab",
    allowBearerTokens: true,
    claims: { project_id: "20", ref_path: "refs/heads/main" },
  });
  const sign = (more: object) =>
    issuer.sign({ ...gitlabClaims, aud: audience, exp: seconds + 86_400, ...more });
  for (const more of [{ aud: "swarmkit:other" }, { jti: undefined }])
    await expect(logIn(newKey(), await sign(more))).rejects.toThrow(/not issued for/);
  const token = await sign({});
  const { user } = await logIn(newKey(), token);
  await api.write(revokeUser, { name: user?.name ?? "", keyId: "" }, root);
  for (; now < testEpoch + 300 * minuteMs; now += 20 * minuteMs) {
    elect();
    await logInAs({});
    await expect(logIn(newKey(), token)).rejects.toThrow(
      /already been used|more than 60 minutes ago/,
    );
  }
});

test("keys are cached, follow a rotation, and are not refetched for every unknown key", async () => {
  await Promise.all([logInAs({}), logInAs({})]);
  const key = newKey();
  const old = await issuer.sign(person(key));
  issuer.rotateKey();
  await expect(logInAs({})).rejects.toThrow(/no applicable key/);
  expect(issuer.requests).toEqual([discovery, "/keys"]);
  now += 10_000;
  await logInAs({});
  await expect(logIn(key, old)).rejects.toThrow(/no applicable key/);
  expect(issuer.requests).toHaveLength(4);
});

test("a failed refetch does not take away keys that are fresh", async () => {
  await logInAs({});
  const key = newKey();
  const token = await issuer.sign(person(key));
  issuer.rotateKey();
  issuer.overrides.set("/keys", (response) => response.writeHead(503).end());
  now += 10_000;
  await expect(logInAs({})).rejects.toThrow(/HTTP status 503/);
  await logIn(key, token);
});

test.each<[string, () => object | string, RegExp]>([
  [
    "names another issuer",
    () => ({ issuer: "https://other.example.test" }),
    /names another issuer/,
  ],
  [
    "has keys without TLS",
    () => ({ issuer: issuer.url, jwks_uri: "http://127.0.0.2:1/keys" }),
    /does not use HTTPS/,
  ],
  ["is too large", () => " ".repeat(300_000), /larger than/],
  ["is not JSON", () => "private text", /the response is not JSON/],
])(
  "a discovery document that %s is refused, and the failure is cached",
  async (_, create, expected) => {
    const body = create();
    issuer.overrides.set(discovery, (response) =>
      response.end(typeof body === "string" ? body : JSON.stringify(body)),
    );
    for (const _ of [1, 2]) await expect(logInAs({})).rejects.toThrow(expected);
    expect(issuer.requests).toEqual([discovery]);
  },
);

test("an issuer with a private CA is trusted only if a rule has that CA", async () => {
  const authority = createRootAuthority(Date.now());
  await issuer.stop();
  issuer = await FakeIssuer.start(issueLocalhost(authority));
  issuer.now = () => now;
  await addRule({ name: "without", claims: { groups: "staff" } });
  await expect(logInAs({})).rejects.toThrow(/cannot get the keys.*certificate.*--issuer-ca/);
  await addRule({
    name: "with",
    claims: { groups: "staff" },
    caCertificates: authority.certificatePem,
  });
  expect((await logInAs({}))?.rule).toBe("with");
});

test("failures are limited by source IP, and successes are not", async () => {
  const attempt = async (port: number, isValid: boolean, host = "192.0.2.1") => {
    const key = newKey();
    const login = logIn(key, isValid ? await issuer.sign(person(key)) : "x", {
      address: `${host}:${port}`,
    });
    return await login.then(
      () => "ok",
      ({ code }) => code,
    );
  };
  for (let port = 1; port <= 40; port += 1) expect(await attempt(port, true)).toBe("ok");
  const codes = await Promise.all(Array.from({ length: 40 }, (_, port) => attempt(port, false)));
  expect(codes.filter((code) => code === "resource-exhausted")).toHaveLength(10);
  expect([await attempt(1, true), await attempt(1, true, "192.0.2.2")]).toEqual([
    "resource-exhausted",
    "ok",
  ]);
  now += 2000;
  expect(await attempt(1, true)).toBe("ok");
});

test("the store has only the digest of a link's token, and wrong links do not block it", async () => {
  const key = newKey();
  await logIn(key, await issuer.sign(person(key)));
  const { token } = await api.createLink(
    { name: "" },
    { ...root, caller: { ...localCaller, principal: principalOf(key) } },
  );
  expect(JSON.stringify(control.store.view().find("resource", { by: "all" }))).not.toContain(token);
  const caller = { ...localCaller, principal: principalOf(newKey()) };
  for (let count = 0; count < 40; count += 1) {
    const wrong = api.login({ idToken: "", linkToken: "x", rule: "" }, { ...root, caller });
    await expect(wrong).rejects.toMatchObject({ code: "permission-denied" });
  }
  expect(
    (await api.login({ idToken: "", linkToken: token, rule: "" }, { ...root, caller })).user?.rule,
  ).toBe("staff");
});

test.each([
  ["realm_access.roles", { realm_access: { roles: ["a", "swarm"] } }],
  ["access.my.app.role", { access: { "my.app": { role: "swarm" } } }],
  ["https://example.com/roles", { "https://example.com/roles": ["swarm"] }],
])("the claim %s matches, whether or not the issuer ends in a slash", async (name, claims) => {
  await addRule({ name: "deep", issuer: `${issuer.url}/`, claims: { [name]: "swarm" } });
  expect((await logInAs(claims, "deep"))?.name).toBe((await logInAs({}))?.name);
  await expect(logInAs({ roles: "swarm" }, "deep")).rejects.toThrow(/does not match/);
});

test.each([
  ["entra@team.test", "entra_team.test"],
  ["张三", "张三"],
  ["José", "jos_"],
])("the user name %s is shown as %s, and can be revoked as written", async (name, shown) => {
  const user = await logInAs({ preferred_username: name });
  expect(user?.name.split("#")[0]).toBe(shown);
  expect((await api.write(revokeUser, { name, keyId: "" }, root)).keyIds).toHaveLength(1);
});
