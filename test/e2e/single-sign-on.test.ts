// Logins from swarmctl and from the team's web UI in Chromium, at npm's oidc-provider with the client authentication,
// redirect rules and claims that each provider documents. The settings are those of docs/how-to/single-sign-on.md.
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  createKeyCertificate,
  createUserKey,
} from "../../packages/swarmctl/src/client/tls/user-key.ts";
import { startProxy } from "../../packages/swarmd/src/shell/manager/gateway/testing/mock-proxy.ts";
import { FakeIssuer } from "../../packages/swarmd/src/shell/manager/login/testing/fake-issuer.ts";
import { issueLocalhost } from "../../packages/swarmd/src/shell/manager/registry/testing/mock-registry.ts";
import { createRootAuthority } from "../../packages/swarmd/src/shell/tls/x509.ts";
import { run } from "../../scripts/lib/base/run.ts";
import { launchChromium } from "../../scripts/lib/browser/chromium.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { freePort, toSwarmctlCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import { OidcProvider, type ProviderProfile } from "../lib/servers/oidc-provider.ts";
import { logInAt } from "../lib/swarm/browser-login.ts";
import { UserSwarm } from "../lib/swarm/user-swarm.ts";
import { openPage, startWeb } from "../lib/swarm/web-page.ts";

interface Row extends Required<Omit<ProviderProfile, "client" | "isThin">> {
  readonly isThin?: boolean;
  readonly hasSecret: boolean;
  /** The value of `--redirect`. Only without a port does the provider accept any. */
  readonly redirect?: string;
  readonly flags: string;
  /** Why bob is refused. */
  readonly reason: string;
}

/** Has characters that HTTP Basic authentication must encode. */
const secret = "s3cret~of+the/client:%";
const groupId = "0f8b7c1e-52d4-4c5a-9b0e-6a1d2c3e4f50";
const email = ["email", "email_verified"];
const verified = { email: "alice@example.com", email_verified: true };

const rows: Readonly<Record<string, Row>> = {
  Google: {
    path: "",
    hasSecret: true,
    redirect: "127.0.0.1:PORT",
    flags: "--claim hd=example.com",
    scopes: { openid: ["sub", "hd"], email, profile: ["name"] },
    accounts: { alice: { ...verified, hd: "example.com" }, bob: { email: "bob@mail.test" } },
    reason: "the claim hd is missing",
  },
  "Entra ID": {
    path: "/tenant/v2.0",
    hasSecret: true,
    redirect: "localhost",
    flags: `--claim groups=${groupId}`,
    scopes: { openid: ["sub", "groups"], email: ["email"], profile: ["preferred_username"] },
    accounts: {
      alice: { email: verified.email, preferred_username: verified.email, groups: [groupId] },
      bob: {
        _claim_names: { groups: "src1" },
        _claim_sources: { src1: { endpoint: "https://graph.test/getMemberObjects" } },
      },
    },
    reason: "the claim groups, which has too many values (overage)",
  },
  Okta: {
    path: "",
    hasSecret: true,
    redirect: "localhost:PORT",
    flags: "--scope groups --claim groups=ops",
    // The org authorization server, whose ID tokens have no groups.
    isThin: true,
    scopes: { openid: ["sub", "preferred_username"], email: ["email"], groups: ["groups"] },
    accounts: { alice: { preferred_username: verified.email, groups: ["ops"] }, bob: {} },
    reason: "the claim groups is missing",
  },
  Keycloak: {
    path: "/realms/main",
    hasSecret: false,
    flags: "--claim realm_access.roles=ops",
    scopes: { openid: ["sub", "realm_access"], email, profile: ["preferred_username"] },
    accounts: {
      alice: { ...verified, realm_access: { roles: ["offline_access", "ops"] } },
      bob: { realm_access: { roles: ["offline_access"] } },
    },
    reason: "the claim realm_access.roles does not have a required value",
  },
  authentik: {
    path: "/application/o/swarm/",
    hasSecret: true,
    redirect: "127.0.0.1:PORT",
    flags: "--claim groups=ops",
    scopes: { email, profile: ["preferred_username", "groups"] },
    accounts: {
      alice: { ...verified, email_verified: false, preferred_username: "alice", groups: ["ops"] },
      bob: { email: "bob@example.com", email_verified: false, groups: [] },
    },
    reason: "the claim email is not verified",
  },
  Dex: {
    path: "/dex",
    hasSecret: false,
    redirect: "127.0.0.1:PORT",
    flags: "--scope groups --claim groups=ops",
    scopes: { email, profile: ["name"], groups: ["groups"] },
    accounts: { alice: { ...verified, groups: ["ops"] }, bob: { groups: ["staff"] } },
    reason: "the claim groups does not have a required value",
  },
  GitLab: {
    path: "",
    hasSecret: true,
    redirect: "127.0.0.1:PORT",
    flags: "--claim groups_direct=acme/ops",
    scopes: { openid: ["sub", "groups_direct"], email, profile: ["nickname"] },
    accounts: {
      alice: { ...verified, groups_direct: ["acme/ops"] },
      bob: { groups_direct: ["acme"] },
    },
    reason: "the claim groups_direct does not have a required value",
  },
};

/** Runs swarmctl on the control socket, with the client secret on standard input. */
function root({ local }: UserSwarm, line: string) {
  const { environment, words } = toSwarmctlCommand(line.split(" "));
  const own = { ...environment, SWARM_SOCKET: local.manager.controlSocket };
  return run(process.execPath, words, { environment: own, input: `${secret}\n` });
}

/** `hint` is the output of `login-rule add`. */
function toLogin({ local }: UserSwarm, hint: string, flags = "", more: object = {}) {
  const line = `${/login \S+ --ca-hash \S+/.exec(hint)?.[0]} --no-browser ${flags}`;
  const { environment, words } = toSwarmctlCommand(line.trim().split(" "));
  return { words, environment: { ...environment, XDG_CONFIG_HOME: local.directory, ...more } };
}

/** A TLS proxy stands in for the gateway. */
async function serveTeam(swarm: UserSwarm): Promise<string> {
  const [key, port] = [createUserKey(), await freePort()];
  const gateway = createServer({ key, cert: createKeyCertificate(key) }, (socket) =>
    pipeline(socket, connect(port, "127.0.0.1"), socket, () => undefined),
  );
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void gateway.close());
  const known = await swarm.local.api.use((client) => client.call("ListManagers", {}));
  const environment = {
    SWARM_WEB_ORIGIN: `https://ops.test:${(gateway.address() as AddressInfo).port}`,
    SWARM_WEB_MANAGERS: swarm.addressOf(swarm.local.manager),
    SWARM_WEB_ROOT_CA: known.rootCertificate,
  };
  const server = await startWeb(environment, "serve", "--address=127.0.0.1", `--port=${port}`);
  onTestFinished(server.stop);
  return environment.SWARM_WEB_ORIGIN;
}

describe.runIf(hasProgramsFor("single sign-on", ["chromium"]))("a provider like", () => {
  test.each(Object.entries(rows))("%s admits alice, and tells bob why not", async (_, row) => {
    const swarm = await UserSwarm.start(1);
    const origin = await serveTeam(swarm);
    const redirect = row.redirect?.replace("PORT", String(await freePort()));
    const provider = await OidcProvider.start([], {
      ...row,
      client: {
        application_type: redirect?.includes(":") ? "web" : "native",
        redirect_uris: [`http://${redirect ?? "127.0.0.1"}/callback`, `${origin}/callback`],
        ...(row.hasSecret && {
          token_endpoint_auth_method: "client_secret_basic",
          client_secret: secret,
        }),
      },
    });
    onTestFinished(() => provider.stop());
    const client = `--issuer ${provider.issuer} --client-id ${provider.clientId}`;
    const settings = `${row.hasSecret ? " --client-secret-file -" : ""}${redirect ? ` --redirect ${redirect}` : ""}`;
    const added = await root(
      swarm,
      `login-rule add ops ${client}${settings} ${row.flags} --role admin`,
    );
    expect(added).toMatchObject({ status: 0, stderr: expect.stringMatching(/^To log in/) });
    await root(
      swarm,
      `login-rule add by-mail ${client} --claim email=bob@example.com --role viewer`,
    );

    const browser = await launchChromium();
    onTestFinished(() => browser.close());
    const login = toLogin(swarm, added.stderr);
    const admitted = await logInAt(login, async (url) => {
      const { page } = await openPage(browser, url);
      await provider.logIn(page, "alice");
      await page.getByText("You can close this tab").waitFor();
    });
    expect(admitted).toMatch(/^0: .*Name +: alice.*admin/s);
    const refused = await logInAt(login, async (url) =>
      fetch(await provider.authorize(url, "bob")),
    );
    expect(refused).toMatch(/^4: /);
    expect(refused).toContain(row.reason);
    expect(refused.split("login failed")[1]).not.toMatch(
      new RegExp(`\\bops\\b|by-mail|${groupId}`),
    );

    for (const account of ["bob", "alice"] as const) {
      const { page } = await openPage(browser, origin);
      await page.getByRole("button", { name: /^Log in with 127/ }).click();
      await provider.logIn(page, account);
      if (account === "bob") await page.getByText(row.reason).waitFor();
      else await page.getByRole("region", { name: "Account" }).getByText("alice").waitFor();
    }

    const audit = (await root(swarm, "audit --format json")).stdout;
    expect(audit.match(/"id-token"/g)).toHaveLength(4);
    const listed = await swarm.local.api.use(async (api) => [
      await api.call("Login", {}),
      await api.call("ListLoginRules", {}),
      await api.call("ListResources", {}),
      await api.call("ListSecrets", {}),
    ]);
    for (const text of [audit, JSON.stringify(listed), swarm.local.manager.logOfThisRun()])
      expect(text).not.toContain("s3cret");
  });
});

test("swarmctl uses the system's CAs and a proxy, and --redirect-port overrides the rule's port", async () => {
  const swarm = await UserSwarm.start(1);
  const authority = createRootAuthority(Date.now());
  const [issuer, proxy] = [await FakeIssuer.start(issueLocalhost(authority)), await startProxy()];
  onTestFinished(() => issuer.stop().finally(proxy.close));
  const document = { issuer: issuer.url, authorization_endpoint: `${issuer.url}/authorize` };
  issuer.overrides.set("/.well-known/openid-configuration", (response) =>
    response.setHeader("content-type", "application/json").end(JSON.stringify(document)),
  );
  const client = `--issuer ${issuer.url} --client-id swarm --client-secret-file - --redirect localhost:1`;
  const { stderr } = await root(swarm, `login-rule add ops ${client} --claim sub=1 --role admin`);
  expect(stderr).toMatch(/^Warning: the leader cannot read the discovery document.*--issuer-ca/);

  const port = await freePort();
  const attempt = (environment: object, query = "") =>
    logInAt(toLogin(swarm, stderr, `--redirect-port ${port}`, environment), (url) => {
      const { searchParams } = new URL(url);
      expect(searchParams.get("redirect_uri")).toBe(`http://localhost:${port}/callback`);
      return fetch(`http://127.0.0.1:${port}/callback?state=${searchParams.get("state")}&${query}`);
    });
  const file = join(swarm.local.directory, "ca.pem");
  writeFileSync(file, authority.certificatePem);
  const proxied = { https_proxy: `ann:pw@${proxy.host}`, no_proxy: "other.test" };
  const direct = { ...proxied, no_proxy: "localhost" };
  expect(await attempt(direct)).toMatch(/^4: .*certificate/s);
  expect(await attempt({ ...direct, SSL_CERT_FILE: file }, "error=access_denied")).toMatch(
    /^4: .*access_denied/s,
  );
  expect(proxy.requests).toEqual([]);
  expect(await attempt({ ...proxied, SSL_CERT_FILE: file }, "code=x&iss=other")).toMatch(
    /^4: .*not name the provider/s,
  );
  expect(proxy.requests).toEqual([[new URL(issuer.url).host, "ann:pw"]]);

  const moved = await root(swarm, "login-rule update ops --client-id other");
  expect(moved.stderr).toContain("Warning: the client secret does not apply");
});
