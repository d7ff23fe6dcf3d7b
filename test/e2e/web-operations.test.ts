// Daily operations in Chromium, with a manager and a real engine. The tests share a swarm, in order.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { toMs } from "../../packages/swarmctl/src/format/time.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { testEngine } from "../lib/base/test-engine.ts";
import { volume, WebLab } from "../lib/swarm/web-lab.ts";
import type { WebCommand } from "../lib/swarm/web-page.ts";
import type { Visitor } from "../lib/swarm/web-visitor.ts";
import { listContainers } from "../lib/swarm/workload.ts";

const lab = new WebLab({
  what: "operations in the web UI",
  programs: ["restic"],
  secrets: /hunter2|second line/,
});
const { ctl, findService, isPossible } = lab;
const [goodImage, badImage] = ["swarmkit-test:latest", "swarmkit-test:2"];
const password = "hunter2-in-the-environment";
/** Crashes in the bad image, after it has printed the password. */
const script = `echo "Starting <b>$$(cat /etc/image)</b>"
if grep -q :2 /etc/image; then echo "fatal: cannot log in with $$PASSWORD"; exit 3; fi
seq 6000 | sed 's/^/line /'; trap 'exit 0' TERM; sleep 100000 & wait`;

let web: WebCommand;
let user: Visitor;

/** Omits the logs that a user asks for, which are not masked. Only their streams send arrays. */
const received = () =>
  user.messages
    .filter((it) => JSON.parse(it).type !== "data" || !Array.isArray(JSON.parse(it).data))
    .join();
const isDanger = async (name: string) =>
  /danger/.test(await user.button(name).getAttribute("class"));

async function open(url: string): Promise<void> {
  if (user) {
    expect(received()).not.toContain(password);
    await lab.close(user);
  }
  user = await lab.open(url);
}

async function deploy(more: object = {}, image = goodImage) {
  const path = join(lab.swarm.directory, "compose.yaml");
  const api = {
    image,
    command: ["sh", "-c", script],
    environment: { PASSWORD: password, MODE: "slow-mode", OLD: "old-value" },
    network_mode: "none",
    deploy: { update_config: { monitor: "1s" } },
  };
  // The test engine has no overlay networks, so the service that uses one has no tasks.
  const idle = {
    image: goodImage,
    secrets: ["token"],
    configs: ["settings"],
    deploy: { replicas: 0 },
  };
  const file = { file: "./data.txt" };
  writeFileSync(join(lab.swarm.directory, "data.txt"), password);
  writeFileSync(
    path,
    JSON.stringify({
      services: { api, idle, ...more },
      secrets: { token: file },
      configs: { settings: file },
    }),
  );
  return await lab.swarm.ctl("stack", "deploy", "--timeout", "60s", "-f", path, "shop");
}

beforeAll(async () => {
  if (!isPossible) return;
  await ctl(`image push --stack shop ${goodImage} ${badImage}`);
  expect(await deploy()).toMatchObject({ status: 0 });
  web = await lab.serveUser("dana --role deployer --stack shop");
  await open(web.url);
});

afterEach(() => expect(received()).not.toContain(password));

describe.runIf(isPossible)("a deployer repairs a service", () => {
  test("finds a bad image, reads the good one in yesterday's log, and returns to it", async () => {
    const [good] = await lab.swarm.tasks();
    await ctl("cluster update --task-history-limit 2");
    await ctl(`service update -d --image ${badImage} shop_api`);
    await user.see(`Starting <b>${badImage}</b>`);
    await user.check("fatal: cannot log in with ***");
    await user.link("shop_api").click();
    await lab.swarm.until("the removal of the good task and its container", async () => {
      const left = [
        await lab.swarm.tasks(),
        await listContainers(testEngine, [good?.nodeId ?? ""]),
      ];
      return !JSON.stringify(left).includes(good?.id ?? "") || undefined;
    });
    await user.link("Logs").click();
    await user.page.getByRole("searchbox").fill("TEST:LATEST");
    await user.check("No match in the recent lines");
    await user.button("Search all logs").click();
    await user.page.getByLabel("Time range").selectOption("Yesterday");
    // The engine stamps lines with the real time, so the browser's clock moves forward instead.
    const searchLater = async (days: number): Promise<void> => {
      const date = new Date(toMs(good?.status.timestamp));
      await user.page.clock.setFixedTime(date.setDate(date.getDate() + days));
      await user.button("Search").click();
    };
    await searchLater(2);
    await user.see("No matching lines");
    await searchLater(1);
    await user.check(`Starting <b>${goodImage}</b>`);
    await searchLater(0);
    await user.see("No matching lines");
    await user.button("Change image").click();
    await user.page.getByRole("textbox", { name: "Image" }).fill(goodImage);
    await user.button("Show plan").click();
    await user.check(/swarmkit-test:2.* → .*swarmkit-test:latest/);
    await user.finish("Change image", "shop_api");
    await user.see(/^Healthy$/);
    // A new page has the real time again.
    await open(web.url);
  });
});

describe.runIf(isPossible)("a deployer maintains a service", () => {
  test("is told that a result is truncated, and downloads all of it", async () => {
    await user.visit("services/shop_api/logs");
    await user.see("line 6000");
    const until = new Date(Date.now() + 3_600_000).toJSON();
    await user.visit(`services/shop_api/logs?q=line&range=custom&to=${until}`);
    await user.check("Showing only the newest 5,000 lines");
    const [download] = await Promise.all([
      user.page.waitForEvent("download"),
      user.button("Download").click(),
    ]);
    expect(download.suggestedFilename()).toBe("shop_api.log");
    const lines = readFileSync(await download.path(), "utf8").match(/line \d+$/gm);
    expect(lines).toEqual(
      Array.from({ length: 12_000 }, (_, index) => `line ${(index % 6000) + 1}`),
    );
  });

  test("changes variables without seeing or losing the others, and not with a stale plan", async () => {
    await user.visit("services/shop_api");
    await user.button("Change environment").click();
    await user.page.getByLabel("Value of MODE").fill("a=1,b=2\nsecond line");
    await user.button("Remove OLD").click();
    await user.page.getByLabel("New variable").fill("EMPTY");
    await user.button("Show plan").click();
    await user.check("EMPTY");
    await ctl("service update -d --env-add OTHER=kept shop_api");
    await user.button("Change environment").click();
    await user.check("modified after the plan was made");
    await user.button("Plan again").click();
    await user.finish("Change environment", "shop_api");
    expect((await findService("shop_api"))?.spec.task.container?.env.toSorted()).toEqual([
      "EMPTY=",
      "MODE=a=1,b=2\nsecond line",
      "OTHER=kept",
      `PASSWORD=${password}`,
    ]);
    expect(received()).not.toMatch(/second line|slow-mode|old-value/);
  });
});

describe.runIf(isPossible)("a deployer manages a stack", () => {
  test("rolls it back, and is warned if that removes a service", async () => {
    await user.visit("stacks/shop/history");
    await user.check("have changed since revision 1");
    await user.button("Roll back to 1").click();
    await user.seeCommand("swarmctl stack rollback --to 1 shop");
    await user.finish("Roll back", /^Rolled/);
    expect((await findService("shop_api"))?.spec.task.container?.env).toContain("OLD=old-value");
    await deploy({ extra: { image: goodImage, network_mode: "none", deploy: { replicas: 0 } } });
    await user.begin("Roll back to 1", "Removing shop_extra deletes");
    expect(await isDanger("Roll back")).toBe(true);
    await user.finish("Roll back", /^Rolled/);
    expect(await findService("shop_extra")).toBeUndefined();
  });

  test.each([390, 1280])(
    "rolls a failed release back in two clicks, at %i pixels",
    async (width) => {
      await user.page.setViewportSize({ width, height: 720 });
      await user.visit("overview");
      expect((await deploy({}, badImage)).status).not.toBe(0);
      const card = user.page.getByRole("region", { name: "Problems" }).getByRole("article");
      await user.check("fatal: cannot log in with ***");
      expect(await card.innerText()).not.toContain("swarmctl");
      const { y, height } = await user.button(/^Roll back/).boundingBox();
      expect(y + height, "the button needs no scrolling").toBeLessThan(720);
      const clicks = await user.countClicks(async () => {
        await user.begin(/^Roll back/, /swarmkit-test:2.* → .*swarmkit-test:latest/);
        await user.finish("Roll back", /^Rolled/);
      });
      expect(clicks).toBe(2);
      await user.see("No problems");
      expect(await ctl("task exec shop_api.1 cat /etc/image")).toContain(goodImage);
    },
  );
});

describe.runIf(isPossible)("the deployer of a running stack", () => {
  test.each([
    ["secrets", "shop_token"],
    ["configs", "shop_settings"],
    ["networks", "shop_default"],
  ])("lists its %s with their services", async (path, name) => {
    await user.visit(path);
    await user.check(name);
    const services = user.page.getByRole("row", { name }).locator("a[href*='/services/']");
    expect(await services.allTextContents()).toEqual(["shop_idle"]);
  });

  test("promotes canaries from their problem card, by keyboard", async () => {
    await ctl("service update --replicas 2 --update-canary 1 shop_api");
    await ctl("service update -d --env-add MODE=canary shop_api");
    await user.visit("overview");
    await user.press(user.button("Promote: shop_api"));
    await user.check("Tasks: 1 to replace");
    await user.press(user.button("Promote"));
    await user.seeVerdict("shop_api");
    await user.escape();
    await user.see("No problems");
  });

  test.each([
    ["services/shop_api", "Restart", "until its canaries are promoted"],
    ["services/shop_api", "Update image", "nothing to update"],
    ["stacks/shop", "Check for newer images", "nothing to update"],
    ["stacks/shop", "Remove stack", "Its volumes are kept"],
  ])("on %s, %s shows its plan and can be canceled", async (path, button, text) => {
    await user.visit(path);
    await user.begin(button, text);
    await user.escape();
  });
});

describe.runIf(isPossible)("an admin", () => {
  beforeAll(async () => {
    web = await lab.serve(lab.swarm.local.manager);
    await open(web.url);
  });

  test("labels a node, which lets a waiting task start", async () => {
    await ctl("node update manager-1 --label-add zone=a --label-add old=1");
    const mount = `--mount=type=volume,source=${volume},target=/data`;
    const id = await lab.swarm.create("db", 1, "--constraint=node.labels.disk==ssd", mount);
    await user.visit("nodes/manager-1");
    await user.see("old=1, zone=a");
    await user.button("Change labels").click();
    await user.button("Remove old").click();
    await user.page.getByLabel("New label").fill("disk");
    await user.page.getByLabel("Value of disk").fill("ssd");
    await user.page.keyboard.press("Enter");
    await user.seeCommand("--label-rm old");
    await user.check("Equivalent command");
    await user.finish("Change labels", "manager-1");
    await user.see(/^disk=ssd, zone=a$/);
    await lab.swarm.untilRunning(id, 1);
  });

  test("lists backups", async () => {
    await user.visit("backups");
    await user.check("Backups are off");
    await ctl(
      `backup enable ${lab.swarm.directory}/repository --output ${lab.swarm.directory}/kit.txt`,
    );
    await ctl("service update db --backup-method pause --detach");
    await ctl("backup run db");
    await user.page.reload();
    await user.check(/^pause$/);
    await user.begin("Check backups", "Equivalent command");
    await user.escape();
  });

  test("is warned of a drain until it moves the volumes", async () => {
    await user.visit("nodes/manager-1");
    await user.begin("Drain", /--move-volumes\W+\w/);
    expect(await isDanger("Drain")).toBe(true);
    await user.page.getByLabel("Move volumes").check();
    await user.seeCommand("swarmctl node drain --move-volumes manager-1");
    expect(await isDanger("Drain")).toBe(false);
    await user.button("Drain").click();
    // There is no other node, so the drain does not end.
    await user.see("no suitable node");
    await user.escape();
    expect(JSON.stringify((await lab.swarm.nodes())[0]?.spec)).toContain(
      'drain-move-volumes":"true',
    );
    await user.begin("Activate", "Equivalent command");
    await user.finish("Activate", "manager-1");
    // Removes the drain's toast, which could expire while axe examines it.
    await user.page.reload();
    await user.begin("Remove unused images", "Equivalent command");
    await user.escape();
  });

  test("removes a service, whose volume stays", async () => {
    await user.visit("services/db");
    await user.begin("Remove", `Its named volumes keep their data: ${volume}`);
    await user.finish("Remove", "Removed");
    expect(new URL(user.page.url()).hash).toBe("#/services");
    expect(await findService("db")).toBeUndefined();
    expect(await callEngine(testEngine, { method: "GET", path: "/volumes" })).toContain(volume);
  });
});

/** Returns a relay whose open connections can be made to discard their traffic, as after a change of network. */
function createRelay(dial: () => Socket) {
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = dial();
    near.pipe(far).pipe(near);
    for (const socket of [near, far]) sockets.push(socket.on("error", () => undefined));
  });
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const silence = (): void => {
    for (const socket of sockets) socket.unpipe().resume();
  };
  return { server, silence };
}

/** The banner can be gone before a locator polls for it. */
const watchForBanner = `void (window.noticed = new Promise((resolve) => new MutationObserver(() =>
  document.body.textContent.includes("may be out of date") && resolve()).observe(document.body, { childList: true, subtree: true })))`;

describe.runIf(isPossible)("connections", () => {
  test("a search names the node that does not answer", async () => {
    const worker = await lab.swarm.local.startWorker("worker-1");
    await lab.swarm.untilNodesReady();
    await lab.swarm.kill(worker);
    await user.visit("services/shop_api/logs?q=absent&range=all");
    await user.check("Some logs were not searched");
    expect(await user.page.getByRole("alert").textContent()).toContain("worker-1");
    expect(await user.page.getByText("No matching lines").count()).toBe(0);
  });

  test("a shared link keeps its screen, and a key can come with one", async () => {
    await open(new URL("/#/networks?q=shop", web.url).href);
    await user.see("This page needs its key");
    await user.page.goto("about:blank");
    await user.page.goto(web.url);
    await user.see("shop_default");
    expect(new URL(user.page.url()).hash).toBe("#/networks?q=shop");
    await open(`${web.url}/secrets`);
    await user.see("shop_token");
    expect(new URL(user.page.url()).hash).toBe("#/secrets");
  });

  test("a dead connection to the server or the manager is noticed within 30 s, and replaced", async () => {
    const { hash, port } = new URL(web.url);
    const path = join(lab.swarm.directory, "relay.sock");
    const toServer = createRelay(() => connect(Number(port), "127.0.0.1"));
    const toManager = createRelay(() => connect(lab.swarm.local.manager.controlSocket));
    await once(toServer.server.listen(0, "127.0.0.1"), "listening");
    await once(toManager.server.listen(path), "listening");
    await open(
      `http://127.0.0.1:${(toServer.server.address() as AddressInfo).port}/${hash}/services`,
    );
    const other = await lab.open(`${(await lab.serve({ SWARM_SOCKET: path })).url}/services`);
    for (const it of [user, other]) {
      await it.see("shop_api");
      await it.page.evaluate(watchForBanner);
    }
    const startMs = performance.now();
    toServer.silence();
    toManager.silence();
    await lab.swarm.create("later", 0);
    for (const it of [user, other]) await it.page.evaluate("window.noticed");
    expect(performance.now() - startMs).toBeLessThan(30_000);
    for (const it of [user, other]) await it.see(/^later$/);
    await lab.close(user, other);
  });
});
