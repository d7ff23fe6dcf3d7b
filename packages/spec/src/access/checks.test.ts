import type { LoginRule } from "@swarmkit/proto/types";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findGrantFault, findNameFault } from "./check-grant.ts";
import { type Grant, noGrantFields, readGrant, toGrantFields } from "./grant.ts";
import { findRuleFault, githubIssuer, isSecureUrl } from "./login-rule.ts";

const viewer = readGrant({ ...noGrantFields, role: "viewer" });
const deployer = { ...viewer, role: "deployer", stacks: ["shop"] };
const options = { seed: 20_261_231, numRuns: 3000 };
const mixOf = (...pieces: readonly string[]) =>
  fc.array(fc.constantFrom(...pieces), { maxLength: 6 }).map((list) => list.join(""));

test.each<[Partial<Grant>, boolean]>([
  [
    {
      routes: ["a.example.com", "a.example.com/api", "*.example.com"],
      ports: ["80", "1-65535"],
      exec: true,
    },
    true,
  ],
  ...[{ stacks: [] }, { stacks: ["*"] }, { role: "admin" }, { role: "root" }].map(
    (it): [Partial<Grant>, boolean] => [it, false],
  ),
  ...[
    "*",
    "A.com",
    "a.com:80",
    "a.com/",
    "*.a.com/x",
    "a.*.com",
    "10.0.0.1",
    "a.com redirect=b.com",
  ].map((route): [Partial<Grant>, boolean] => [{ routes: [route] }, false]),
  ...["0", "080", "2-1", "65536", "80/tcp"].map((port): [Partial<Grant>, boolean] => [
    { ports: [port] },
    false,
  ]),
])("a deployer's grant with %j is valid: %s", (parts, isValid) => {
  expect(findGrantFault({ ...deployer, ...parts }) === undefined).toBe(isValid);
});

test("a valid grant is stored without loss", async () => {
  const item = mixOf("a", "1", ",", ".", "/", "-", " ", "*.", "\n", ":");
  const list = fc.array(item, { maxLength: 1 });
  await fc.assert(
    fc.property(fc.constantFrom("stacks", "routes", "ports"), list, (field, items) => {
      const grant = { ...deployer, [field]: items };
      if (findGrantFault(grant) === undefined)
        expect(readGrant(toGrantFields(grant))).toEqual(grant);
    }),
    options,
  );
});

test.each(["", "ROOT", "read-only", "ann#0123456789ab", "a/b", "-a", "a\n", "a".repeat(64)])(
  "the name %j is refused",
  (name) => {
    expect(findNameFault(name)).toBeDefined();
  },
);

test("a URL without TLS is accepted only if a URL parser finds a loopback host in it", async () => {
  const { URL } = globalThis as unknown as {
    URL: { parse(text: string): { hostname: string } | null };
  };
  await fc.assert(
    fc.property(
      mixOf("localhost", "127.0.0.1", "[::1]", "@", ":80", ".a.test", "/", "\\", "#", "?", "\n"),
      (rest) => {
        if (isSecureUrl(`http://${rest}`))
          expect(URL.parse(`http://${rest}`)?.hostname).toMatch(
            /^(localhost|127\.0\.0\.1|\[::1\])$/,
          );
      },
    ),
    options,
  );
});

const people: LoginRule = {
  name: "ops",
  kind: "people",
  issuer: "https://id.example.com/realms/a",
  clientId: "swarm",
  scopes: [],
  claims: { groups: "ops" },
  caCertificates: "",
  allowBearerTokens: false,
  grant: viewer,
  version: 0,
};
const github = { kind: "github", clientId: "" };
const gitlab = { kind: "gitlab", clientId: "", allowBearerTokens: true };

test.each<[Partial<LoginRule>, RegExp]>([
  [{}, /^$/],
  [{ claims: {} }, /without a claim/],
  [{ claims: { aud: "swarm" } }, /does not say who/],
  [{ clientId: "" }, /--client-id/],
  [{ issuer: "http://id.example.com" }, /invalid issuer/],
  [{ allowBearerTokens: true }, /only to CI/],
  [{ caCertificates: "-----BEGIN PRIVATE KEY-----" }, /only PEM certificates/],
  [{ ...github, claims: { repository_id: "1", environment: "production" } }, /^$/],
  [{ ...github, claims: { repository: "a/b", ref: "refs/heads/main" } }, /repository_id/],
  [{ ...github, claims: { repository_id: "1" } }, /ref=/],
  [{ ...github, claims: { repository_id: "1", ref: "main" } }, /full reference/],
  [{ ...github, kind: "ci", issuer: githubIssuer }, /repository_id/],
  [{ ...gitlab, claims: { project_id: "1", ref: "main", ref_type: "branch" } }, /^$/],
  [{ ...gitlab, claims: { project_id: "1", ref: "main" } }, /ref_path/],
  [
    { ...gitlab, claims: { project_id: "1", environment: "a" }, allowBearerTokens: false },
    /--allow-bearer-tokens/,
  ],
])("the fault of a rule with %j matches %s", (parts, expected) => {
  expect(findRuleFault({ ...people, ...parts }) ?? "").toMatch(expected);
});
