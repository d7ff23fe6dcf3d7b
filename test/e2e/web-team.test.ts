// The team's web UI in Chromium, with a manager, a real engine and an OpenID Connect provider. A TLS proxy stands in for
// the gateway, which test/integration/gateway-web.test.ts has. The tests share a swarm, in order.

import { once } from "node:events";
import { mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import * as userKey from "../../packages/swarmctl/src/client/tls/user-key.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { freePort } from "../../scripts/lib/swarm/local-swarm.ts";
import { type AccountName, OidcProvider } from "../lib/servers/oidc-provider.ts";
import { volume, WebLab } from "../lib/swarm/web-lab.ts";
import type { WebCommand } from "../lib/swarm/web-page.ts";
import type { Visitor } from "../lib/swarm/web-visitor.ts";

// The browser reports the connections that fail when a session ends.
const expectedErrors = /^WebSocket|net::ERR_/;
const lab = new WebLab({ what: "the team's web UI", secrets: /hunter2|#login=/, expectedErrors });
const { create, ctl, isPossible } = lab;

let provider: OidcProvider;
let serverUrl: string;
let origin: string;
let server: WebCommand;
let startServer: () => Promise<WebCommand>;
let taskId: string;
let alice: Visitor;
let bob: Visitor;

async function logIn(visitor: Visitor, account: AccountName): Promise<void> {
  await visitor.button(/^Log in with 127/).click();
  await provider.logIn(visitor.page, account);
}

/** Opens a screen afresh, and returns those of its buttons that change a node or a service. */
async function load({ page, see, visit }: Visitor, path: string): Promise<readonly string[]> {
  await visit("none");
  await see(/not found|does not exist/i);
  await visit(path);
  await page.locator("h1:focus", { hasNotText: /not found/i }).waitFor();
  await page.locator(".spinner").first().waitFor({ state: "detached" });
  return await page.getByRole("button", { name: /^(Drain|Change|Scale|Remove)/ }).allTextContents();
}

/** Opens every screen that makes a query, and returns the warnings and errors on them. */
async function tour(visitor: Visitor): Promise<readonly string[]> {
  const tabs = (path: string, all: string) => ["", ...all.split(" ")].map((it) => `${path}/${it}`);
  const alerts: string[] = [];
  for (const path of [
    ..."overview stacks services nodes jobs routes volumes events".split(" "),
    ..."networks secrets configs backups services?stack=shop".split(" "),
    ...tabs("stacks/shop", "logs routes data history edit"),
    ...tabs("services/shop_web", "tasks logs logs?range=all history events inspect"),
    ...tabs("nodes/manager-1", "tasks events inspect"),
    ...tabs(`tasks/${taskId}`, "logs logs?range=all inspect"),
  ]) {
    await load(visitor, path);
    alerts.push(...(await visitor.page.getByRole("alert").allTextContents()));
  }
  return alerts.filter((it) => !/gateway is disabled|the history starts with/i.test(it));
}

beforeAll(async () => {
  if (!isPossible) return;
  const [key, port] = [userKey.createUserKey(), await freePort()];
  const proxy = createServer({ key, cert: userKey.createKeyCertificate(key) }, (socket) =>
    pipeline(socket, connect(port, "127.0.0.1"), socket, () => undefined),
  );
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  origin = `https://ops.test:${(proxy.address() as AddressInfo).port}`;
  provider = await OidcProvider.start([`${origin}/callback`]);
  const stack = "--label=com.docker.stack.namespace";
  const mount = `--mount=type=volume,source=shop_${volume},target=/data`;
  const shopId = await create("shop_web", 1, `${stack}=shop`, "--env=KEY=hunter2", mount);
  await create("blog_web", 1, `${stack}=blog`);
  // Only tells `web link` the address.
  await create("swarmkit-web", 0, "--env", `SWARM_WEB_ORIGIN=${origin}`);
  const rule = `--issuer ${provider.issuer} --client-id ${provider.clientId}`;
  await ctl(`login-rule add ops ${rule} --claim groups=ops --role admin`);
  await ctl(`login-rule add staff ${rule} --claim groups=staff --role deployer --stack shop`);
  const known = await lab.swarm.local.api.use((client) => client.call("ListManagers", {}));
  const environment = {
    SWARM_WEB_ORIGIN: origin,
    // The first manager is down.
    SWARM_WEB_MANAGERS: `127.0.0.1:${await freePort()},${lab.usersAddress}`,
    SWARM_WEB_ROOT_CA: known.rootCertificate,
  };
  serverUrl = `http://127.0.0.1:${port}`;
  startServer = () => lab.serve(environment, "serve", "--address=127.0.0.1", `--port=${port}`);
  server = await startServer();
  taskId = (await lab.swarm.untilRunning(shopId, 1))[0]?.id ?? "";
  return () => Promise.all([proxy.close(), provider.stop()]);
});

describe.runIf(isPossible)("a team", () => {
  test("two people log in at the provider, and see and do different things", async () => {
    alice = await lab.open(`${origin}/#/services`);
    await alice.check(/^Log in with/);
    await alice.button("Install swarmctl").click();
    await alice.check(`npm install --global ${origin}/swarmctl.tgz`);
    await alice.button("Close").click();
    await logIn(alice, "alice");
    await alice.see("blog_web");
    expect(alice.page.url()).toBe(`${origin}/#/services`);
    bob = await lab.open(origin);
    await logIn(bob, "bob");
    await bob.see("deployer of shop");
    expect(await load(bob, "nodes/manager-1")).toEqual([]);
    await bob.visit("services/shop_web/console");
    await bob.see("Your role does not allow a shell");
    await bob.button("Scale").click();
    await bob.field("Replicas").fill("2");
    await bob.see("from 1 to 2");
    await bob.finish("Scale", "Scaled shop_web to 2 replicas");
    await alice.visit("services/shop_web");
    await alice.see("2 of 2 tasks running");
  });

  test("npm installs swarmctl from the server", async () => {
    const prefix = join(lab.swarm.local.directory, "npm");
    // The server stands in for a registry without Node.js, which npm-platforms.test.ts downloads.
    const flags = [`--prefix=${prefix}`, `--cache=${prefix}/cache`, `--registry=${serverUrl}`];
    const quiet = ["--no-audit", "--no-update-notifier"];
    await runOrThrow("npm", [
      "install",
      "--global",
      ...flags,
      ...quiet,
      `${serverUrl}/swarmctl.tgz`,
    ]);
    const bin = join(prefix, "lib/node_modules/node-linux-any/bin");
    mkdirSync(bin, { recursive: true });
    symlinkSync(process.execPath, join(bin, "node"));
    expect(readdirSync(join(prefix, "bin"))).toEqual(["swarmctl"]);
    expect((await runOrThrow(join(prefix, "bin/swarmctl"), ["--version"])).stdout).toBe(
      await ctl("--version"),
    );
  });

  test("every screen works for a deployer, and none shows another stack", async () => {
    expect(await tour(bob)).toEqual([]);
    expect(await bob.link("Audit").count()).toBe(0);
    expect(bob.messages.join()).toContain(`shop_${volume}`);
    expect(bob.messages.join()).not.toMatch(/blog|swarmkit-web/);
  });

  test("an open page follows a change of its user's rights", async () => {
    await bob.visit("services/shop_web/console");
    await ctl("login-rule update staff --exec");
    await bob.button("Connect").click();
    await bob.see("/ #");
    await bob.page.keyboard.type("echo $((6 * 7))x\n");
    await bob.see("42x");
  });

  test("an admin finds an author in the audit log, and revoking the key clears its page", async () => {
    await alice.visit("audit?q=updateservice SHOP_WEB");
    await alice.check(/bob@example\.com\S* updated service shop_web/);
    await alice.page.getByRole("listitem").filter({ hasText: "bob@" }).getByRole("link").click();
    await alice.check("deployer of shop");
    await alice.begin(/^Revoke key: /, "Equivalent command");
    await alice.finish("Revoke", /^Revoked key \w+ of bob/);
    // The banner of a lost connection gives the reason too, before the login screen replaces the page.
    await bob.button(/^Log in with 127/).waitFor();
    await bob.check(/The key of bob@example\.com\S* has been revoked/);
    expect(await bob.page.content()).not.toContain("shop_web");
    expect(await load(alice, "nodes/manager-1")).toContain("Drain");
    await lab.close(bob);
  });
});

describe.runIf(isPossible)("an admin", () => {
  test("invites a viewer in six clicks, who logs in once and can read every screen", async () => {
    await alice.visit("overview");
    await alice.page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    const clicks = await alice.countClicks(async () => {
      await alice.link("More").click();
      await alice.link("Users").click();
      await alice.begin("Invite a person", "Role");
      await alice.page.keyboard.type("carol");
      await alice.button("Show plan").click();
      await alice.confirm("Invite", "logs in once, as carol");
      await alice.begin("Copy", "Copied");
    });
    expect(clicks).toBe(6);
    const link: string = await alice.page.evaluate("navigator.clipboard.readText()");
    await alice.escape();
    const [carol, late] = [await lab.open(link), await lab.open(link)];
    await carol.press(carol.button("Log in with this link"));
    await carol.see(/^viewer$/);
    expect(carol.page.url()).toBe(`${origin}/`);
    for (const it of [alice, carol])
      expect(await it.readStorage()).not.toContain(link.split("=")[1]);
    await late.button("Log in with this link").click();
    await late.check("the link has been used");
    expect(await load(carol, "services/blog_web")).toEqual([]);
    expect(await tour(carol)).toEqual([]);
    expect(carol.messages.join()).not.toContain("hunter2");
    const hasKey = async () => /carol/.test(await ctl("user ls --keys"));
    expect(await hasKey()).toBe(true);
    await carol.button("Log out").click();
    await carol.see("You have logged out");
    await lab.swarm.until("the key to be revoked", async () => !(await hasKey()) || undefined);
    await lab.close(carol, late);
  });

  test.each([
    [
      "users",
      "Invite a person",
      { Name: "dan", Role: "Dep", Stacks: "blog" },
      "Invite",
      /logs in once, as dan/,
    ],
    ["users", "Change role: dan", { Role: "Adm" }, "Change role", /^dan is now admin/],
    ["users", "Login link: dan", {}, "Create link", /logs in once/],
    ["users", "Remove: carol", {}, "Remove", /carol/],
    ["secrets", "Create secret", { Name: "pin", Value: "hunter2" }, "Create secret", /^Created/],
  ])("uses the keyboard alone on %s: %s", (path, ...rest) =>
    alice.visit(path).then(() => act(...rest)),
  );

  test("adds, tests and removes a receiver, whose URL is never sent back", async () => {
    const hook = createHttpServer((_, response) => response.end());
    onTestFinished(() => void hook.close());
    await once(hook.listen(0, "127.0.0.1"), "listening");
    const URL = `http://127.0.0.1:${(hook.address() as AddressInfo).port}/hunter2`;
    await alice.visit("notifications");
    await act("Add receiver", { Name: "chat", URL }, "Add receiver", /^Added receiver chat/);
    await alice.check(/slack/);
    await act("Send test: chat", {}, "Send test", /chat/);
    await act("Remove: chat", {}, "Remove", /^Removed receiver chat/);
    expect(alice.messages.join()).not.toContain("hunter2");
  });
});

/** Takes an action from its button to its verdict, by keyboard. */
async function act(start: string, inputs: object, label: string, verdict: RegExp): Promise<void> {
  const { button, dialog, field } = alice;
  await alice.press(button(start));
  await dialog.waitFor();
  for (const [name, text] of Object.entries(inputs)) await alice.press(field(name), text);
  if (Object.keys(inputs).length > 0) await alice.press(button("Show plan"));
  await alice.check("Equivalent command");
  await alice.press(button(label));
  await alice.seeVerdict(verdict);
  await alice.escape();
}

describe.runIf(isPossible)("logins", () => {
  test("a callback logs in only the browser that has begun the login", async () => {
    const [victim, other] = [await lab.open(origin), await lab.open(origin)];
    const begin = async ({ page }: Visitor): Promise<string> => {
      const request = { method: "POST", body: `${provider.issuer} ${provider.clientId}` };
      const send = `fetch("/login/begin", ${JSON.stringify(request)})`;
      return await page.evaluate(
        `${send}.then((reply) => reply.json()).then(({ value }) => value)`,
      );
    };
    const callback = await provider.authorize(await begin(other), "alice");
    await victim.page.goto(callback.href);
    await victim.see("this browser has no login in progress");
    await begin(victim);
    await victim.page.goto(callback.href);
    await victim.see(/unexpected "state"/);
    await other.page.goto(callback.href);
    await other.see("alice@example.com");
  });

  test("a restart of the server returns to the login screen", async () => {
    await server.stop();
    server = await startServer();
    await alice.see("the web server has restarted");
  });
});
