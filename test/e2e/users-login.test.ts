// Users and logins with the built programs, three managers, npm's oidc-provider and Chromium. The tests share a swarm, in order.
import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { User } from "../../packages/proto/gen/types.ts";
import {
  FakeIssuer,
  githubClaims,
  gitlabClaims,
  runnerSecret,
} from "../../packages/swarmd/src/shell/manager/login/testing/fake-issuer.ts";
import { type RunResult, run } from "../../scripts/lib/base/run.ts";
import { launchChromium } from "../../scripts/lib/browser/chromium.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { freePort, LocalSwarm, toSwarmctlCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { type AccountName, OidcProvider } from "../lib/servers/oidc-provider.ts";
import { logInAt as runLogin } from "../lib/swarm/browser-login.ts";

type Environment = Readonly<Record<string, string>>;

const timeoutMs = 60_000;
const directory = makeTestDir();
const swarm = new LocalSwarm({
  directory: directory.path,
  flags: ["--executor", "fake"],
  heartbeatSeconds: 60,
});
const addresses: string[] = [];
let provider: OidcProvider;
let issuer: FakeIssuer;
let logIn: string;
let audience: string;

const root = (line: string): Promise<string> => swarm.mustCtl(...line.split(" "));

/** Each client has its own contexts. */
function commandOf(client: string, line: string, more: Environment = {}) {
  const { environment, words } = toSwarmctlCommand(line.split(" "));
  const own = {
    XDG_CONFIG_HOME: join(directory.path, client),
    GITHUB_ACTIONS: "",
    BROWSER: "true",
  };
  return { words, environment: { ...environment, ...own, ...more } };
}

function ctl(client: string, line: string, more?: Environment): Promise<RunResult> {
  const { environment, words } = commandOf(client, line, more);
  return run(process.execPath, words, { environment, timeoutMs });
}

async function whoami(client: string, more?: Environment): Promise<User | string> {
  const { status, stderr, stdout } = await ctl(client, "whoami --format json", more);
  return status === 0 ? JSON.parse(stdout) : `${status}: ${stderr}`;
}

const logInAt = (client: string, line: string, visit: (url: string) => Promise<unknown>) =>
  runLogin(commandOf(client, line), visit);

const as = (account: AccountName) => async (url: string) => {
  const redirect = await provider.authorize(url, account);
  expect((await fetch(new URL("/callback?state=other&code=x", redirect))).status).toBe(404);
  await fetch(redirect);
};

async function startManager(): Promise<void> {
  const node = await swarm.addManager();
  addresses.push(`127.0.0.1:${await freePort()}`);
  node.start(["--listen-users", addresses.at(-1) ?? ""]);
  await swarm.waitUntilServing(node);
}

beforeAll(async () => {
  [provider, issuer] = [await OidcProvider.start(), await FakeIssuer.start()];
  const first = await swarm.startManager();
  const refused = await swarm.ctl("user", "add", "early", "--role", "admin");
  expect(refused).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining("--listen-users"),
  });
  expect(await root("user ls -q")).toBe("");
  await first.stop();
  addresses.push(`127.0.0.1:${await freePort()}`);
  first.start(["--listen-users", addresses[0] ?? ""]);
  await swarm.waitUntilServing();
  for (const _ of [2, 3]) await startManager();
  await swarm.waitUntilReachable(3);
  const people = `--issuer ${provider.issuer} --client-id ${provider.clientId}`;
  const { stderr } = await swarm.ctl(
    ...`login-rule add ops ${people} --claim groups=ops --role admin`.split(" "),
  );
  // A follower's port, so that logins are forwarded.
  logIn = `login ${addresses[1]} ${/--ca-hash \S+/.exec(stderr)?.[0]}`;
  audience = `swarmkit:${(await root("cluster ls -q")).trim()}`;
});

afterAll(async () => {
  await Promise.all([swarm.stopAll(), provider?.stop(), issuer?.stop()]);
  directory.remove();
});

test("an added user's rights change, its key rotates, and its revocation is final", async () => {
  const first = {
    SWARM_CREDENTIAL: await root("user add CI --role deployer --stack shop --expires 90d"),
  };
  expect(first.SWARM_CREDENTIAL).toMatch(/^SWMCRED-\S+\n$/);
  await root("user update ci --stack-add blog --route-add Shop.example.com --port-add 8080 --exec");
  await root("user update ci --stack-rm shop");
  expect((await swarm.ctl("user", "update", "ci", "--port-rm", "80")).status).toBe(2);
  const grant = {
    role: "deployer",
    stacks: ["blog"],
    exec: true,
    routes: ["shop.example.com"],
    ports: ["8080"],
  };
  expect(await whoami("ci", first)).toMatchObject({ name: "ci", grant });
  expect(await root("user ls")).toMatch(
    /^ci +deployer +blog +exec route=shop.example.com port=8080 +1 +in 3 months$/m,
  );
  expect((await ctl("ci", "user add mine --role admin", first)).status).toBe(4);

  const second = { SWARM_CREDENTIAL: await root("user add-key ci") };
  await root(`user revoke ci --key ${(await root("user ls --keys -q")).slice(0, 12)}`);
  expect(await whoami("ci", first)).toMatch(/^4: .*has been revoked/);
  expect(await whoami("ci", second)).toMatchObject({ name: "ci" });
  await root("user revoke ci");
  await root("user add ci --role admin");
  expect(await whoami("ci", second)).toMatch(/^4: .*has been revoked/);
  expect(await root("whoami")).toMatch(/Name +: root/);
});

test("a login needs a verified swarm and a matching rule, and keeps other contexts", async () => {
  expect(await logInAt("bob", `login ${addresses[1]}`, as("bob"))).toMatch(/^4: .*set --ca-hash/s);
  expect(await logInAt("bob", `login ${addresses[1]} --ca-hash sha256:00`, as("bob"))).toMatch(
    /^4: .*cannot trust/,
  );
  expect(await logInAt("bob", logIn, as("bob"))).toMatch(
    /^4: .*no login rule matches.*groups=\["staff"\]/s,
  );
  expect((await ctl("bob", "context ls -q")).stdout).toBe("default\n");

  await root(
    `login-rule add staff --issuer ${provider.issuer} --client-id swarm --claim groups=staff --role viewer`,
  );
  expect(await logInAt("bob", logIn, as("bob"))).toMatch(
    /^0: .*bob@example.com#\w{12}.*viewer.*in 12 hours/s,
  );
  const before = await whoami("bob");
  expect((await ctl("bob", "user ls")).status).toBe(4);
  const file = join(
    directory.path,
    "bob/swarmkit/contexts",
    `${addresses[1]?.replace(":", "-")}.json`,
  );
  expect(statSync(file).mode & 0o077).toBe(0);
  await root("user revoke bob@example.com");
  expect(await whoami("bob")).toMatch(/^4: .*swarmctl login/s);
  expect(await logInAt("bob", "login", as("bob"))).toMatch(/^0: /);
  expect(await whoami("bob")).toMatchObject({ name: (before as User).name });

  writeFileSync(join(directory.path, "credential"), await root("user add carol --role viewer"));
  await ctl("carol", `context create mine --credential-file ${directory.path}/credential`);
  expect(await logInAt("carol", `login ${addresses[0]}`, as("bob"))).toMatch(
    /^5: .*valid key of the user carol/,
  );
  expect(await logInAt("carol", `login ${addresses[0]} --name sso`, as("bob"))).toMatch(/^0: /);
});

test("a renewal keeps the rule that the user chose over a stronger one", async () => {
  const people = `--issuer ${provider.issuer} --client-id ${provider.clientId}`;
  await root(`login-rule add look ${people} --claim groups=ops --role viewer`);
  expect(await logInAt("modest", `${logIn} --rule look`, as("alice"))).toMatch(/^0: /);
  expect(await ctl("modest", "logout")).toMatchObject({ status: 0 });
  expect(await root("user ls")).not.toContain(" look ");
  expect(await whoami("modest")).toMatch(/^4: .*swarmctl login/s);
  expect(await logInAt("modest", "login", as("alice"))).toMatch(/^0: /);
  expect(await whoami("modest")).toMatchObject({ rule: "look" });
  await root("login-rule rm look");
});

test.runIf(hasProgramsFor("swarmctl login", ["chromium"]))(
  "a person logs in with a browser",
  async () => {
    const browser = await launchChromium();
    try {
      const page = await browser.newPage();
      const output = await logInAt("alice", logIn, async (url) => {
        await page.goto(url);
        await provider.logIn(page, "alice");
        await page.getByText("You can close this tab").waitFor();
      });
      expect(output).toMatch(/^0: .*alice@example.com#.*admin/s);
      expect((await ctl("alice", "user ls")).stdout).toContain("bob@example.com#");
    } finally {
      await browser.close();
    }
  },
);

test("a GitHub Actions job fetches its own token, and loses its key with the rule", async () => {
  const claims = `--claim repository_id=${githubClaims["repository_id"]} --claim ref=refs/heads/main`;
  await root(
    `login-rule add hub --kind github --issuer ${issuer.url} ${claims} --role deployer --stack shop`,
  );
  const job = {
    GITHUB_ACTIONS: "true",
    ACTIONS_ID_TOKEN_REQUEST_URL: `${issuer.url}/token?api-version=2.0`,
  };
  expect((await ctl("hub", logIn, job)).stderr).toContain("id-token: write");
  expect(
    (await ctl("hub", logIn, { ...job, ACTIONS_ID_TOKEN_REQUEST_TOKEN: runnerSecret })).stdout,
  ).toMatch(/github:acme\/shop#.*in 1 hour/s);

  const script = join(directory.path, "token.mjs");
  const request = `fetch("${issuer.url}/token?audience=" + process.env.SWARM_AUDIENCE, { headers: { authorization: "Bearer ${runnerSecret}" } })`;
  writeFileSync(script, `console.log((await (await ${request}).json()).value)`);
  expect(
    await ctl("hub", "login --token-command $GET", { GET: `${process.execPath} ${script}` }),
  ).toMatchObject({ status: 0 });

  await root("login-rule update hub --exec");
  expect(await whoami("hub")).toMatchObject({ rule: "hub", grant: { exec: true } });
  await root("login-rule rm hub");
  expect(await whoami("hub")).toMatch(/^4: .*has been revoked/);
});

test("a GitLab token works once, also after a revocation and under another leader, and is written nowhere", async () => {
  const claims = "--claim project_id=20 --claim ref_path=refs/heads/main --allow-bearer-tokens";
  await root(
    `login-rule add lab --kind gitlab --issuer ${issuer.url} ${claims} --role deployer --stack shop`,
  );
  const token = await issuer.sign({ ...gitlabClaims, aud: audience });
  const file = join(directory.path, "token");
  writeFileSync(file, `${token}\n`);
  expect(await ctl("lab", `${logIn} --token-file ${file}`)).toMatchObject({ status: 0 });
  await root("user revoke gitlab:acme/shop");
  const leader = await swarm.waitForLeader();
  await leader.stop();
  expect((await ctl("lab", `login --token-file ${file}`)).stderr).toContain("already been used");
  const audit = (await swarm.ctl("audit", "--format", "json")).stdout;
  expect(audit).toContain("Login");
  for (const text of [audit, ...swarm.nodes.map((node) => node.logOfThisRun())])
    expect(text).not.toContain(token.split(".")[2]);
});

test("a restore revokes logins, and reports the keys and rules that it brings back", async () => {
  const revived = { SWARM_CREDENTIAL: await root("user add revived --role viewer") };
  expect(await whoami("bob")).toMatchObject({ rule: "staff" });
  const file = join(directory.path, "backup");
  await root(`cluster snapshot save ${file}`);
  await swarm.stopAll();
  const node = swarm.addNode("restored", [], { address: "127.0.0.1:0", launcher: [] });
  node.start(["--restore", file, "--listen-users", addresses[1] ?? ""]);
  await swarm.waitUntilServing(node);
  expect(node.logOfThisRun()).toMatch(/revived:\w{12}.*lab,ops,staff.*login rules were restored/);
  expect(await whoami("revived", revived)).toMatchObject({ name: "revived" });
  expect(await whoami("bob")).toMatch(/^4: .*has been revoked/);
});
