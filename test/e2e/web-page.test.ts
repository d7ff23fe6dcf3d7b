// The page of `swarmctl web` in Chromium, with the built programs and a real engine. The tests share a swarm, in order.
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { launchChromium } from "../../scripts/lib/browser/chromium.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { findAxeViolations, openPage, startWeb, type WebCommand } from "../lib/swarm/web-page.ts";
import { dockerWorkload } from "../lib/swarm/workload.ts";

const isPossible = hasEngineFor("the web UI") && hasProgramsFor("the web UI", ["chromium"]);
const chartTimeoutMs = 90_000;
const markup = "<img src=x onerror=alert(1)>";

let swarm: TestSwarm;
let browser: Browser;
let web: WebCommand;
let page: Page;
let errors: string[];
let shopId: string;

const link = (name: string) => page.getByRole("link", { name, exact: true });
const button = (name: string) => page.getByRole("button", { name, exact: true });
const see = (text: string | RegExp) => page.getByRole("main").getByText(text).first().waitFor();
const visit = (path: string) => page.goto(new URL(`/#/${path}`, web.url).href);
const findShop = async () => (await swarm.services()).find(({ id }) => id === shopId);

beforeAll(async () => {
  if (!isPossible) return;
  swarm = await TestSwarm.start(await dockerWorkload(testEngine), 0);
  // The delay keeps one task on the first version while the other crashes.
  shopId = await swarm.create(
    "shop",
    2,
    "--update-delay",
    "1h",
    "--reserve-memory",
    "16MiB",
    "--label",
    `note=${markup}`,
    "--label",
    "com.docker.stack.namespace=store",
  );
  await swarm.create("unplaced", 1, "--constraint", "node.labels.disk==ssd");
  await swarm.local.mustCtl(
    "service",
    "create",
    "--detach",
    "--name",
    "backup",
    "--cron",
    "0 3 29 2 *",
    "--image",
    swarm.workload.images[0],
    "--command",
    "echo",
    "--args",
    "saved",
  );
  browser = await launchChromium();
  web = await startWeb(swarm.local.manager);
  ({ page, errors } = await openPage(browser, web.url));
  await swarm.untilRunning(shopId, 2);
});

afterEach(async ({ task }) => {
  if (task.result?.state === "fail")
    process.stderr.write(`The page shows:\n${await page.locator("body").ariaSnapshot()}\n`);
  expect(errors.splice(0)).toEqual([]);
});

afterAll(async () => {
  await browser?.close();
  await web?.stop();
  await swarm?.destroy();
});

describe.runIf(isPossible)("operating a swarm", () => {
  test("a user finds a crashing service, reads its log, opens a console and rolls back", async () => {
    const crash = `echo 'no database ${markup}'; exit 3`;
    await swarm.local.mustCtl("service", "update", "--detach", "shop", "--args", crash);
    await page
      .getByRole("region", { name: "Problems" })
      .getByText(/(code|status|exit) \(?3/)
      .first()
      .waitFor();

    await link("Logs of shop").click();
    await page.getByRole("log").getByText(`no database ${markup}`).first().waitFor();
    expect(await page.locator("main img").count()).toBe(0);

    const survivor = (await swarm.tasks(shopId)).find(
      ({ spec, desiredState }) =>
        desiredState === "RUNNING" && !spec.container?.args.includes(crash),
    );
    await link("Console").click();
    await page.getByRole("combobox", { name: "Task" }).selectOption(survivor?.id ?? "");
    await button("Connect").click();
    await see("/ #");
    await page.keyboard.insertText("echo $((6 * 7)) $(cat /etc/image)");
    await page.keyboard.press("Enter");
    await see("42 swarmkit-test:latest");
    await page.keyboard.press("Shift+Tab");
    expect(await page.locator(":focus").textContent()).toBe("Disconnect");

    await button("Roll back").click();
    await see("swarmctl service rollback");
    expect((await findShop())?.spec.task.container?.args).toEqual([crash]);
    await page.getByRole("dialog").getByRole("button", { name: "Roll back" }).click();
    await link("Summary").click();
    await see(/^Healthy$/);
    await swarm.untilRunning(shopId, 2, ({ spec }) => !spec.container?.args.includes(crash));
  });

  test("a service can be found and scaled with the keyboard alone", async () => {
    await page.keyboard.type("gs");
    await page.getByRole("searchbox").waitFor();
    await page.keyboard.type("/unpl");
    await link("shop").waitFor({ state: "detached" });
    await tabTo("unplaced");
    await page.keyboard.press("Enter");
    await page.locator("h1:focus", { hasText: "unplaced" }).waitFor();
    await tabTo("Scale");
    await page.keyboard.press("Enter");
    await page.locator("input:focus").waitFor();
    await page.keyboard.type("2");
    await see("from 1 to 2");
    expect(await findAxeViolations(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await see("0 of 2 tasks running");
    await page.locator("button:focus", { hasText: "Scale" }).waitFor();
  });
});

async function tabTo(text: string): Promise<void> {
  for (let count = 0; count < 30; count += 1) {
    await page.keyboard.press("Tab");
    if ((await page.evaluate("document.activeElement.textContent")) === text) return;
  }
  throw new Error(`the Tab key does not reach "${text}"`);
}

describe.runIf(isPossible)("screens", () => {
  // Removes the last toast, which would otherwise expire while axe examines it.
  beforeAll(async () => void (await page.reload()));

  test.each([
    ["overview", "node.labels.disk"],
    ["services", "1 stack"],
    ["services/shop/tasks", "shop.2"],
    ["services/shop/logs", "no database"],
    ["services/shop/history", "Revision 2"],
    ["services/shop/inspect", markup],
    ["services/shop", "Reserved 32 MiB"],
    ["nodes", "2 tasks waiting for a node"],
    ["nodes?view=table", "Manager (leader)"],
    ["nodes/manager-1", "Disk I/O"],
    ["jobs", "0 3 29 2 *"],
    ["routes", "swarmctl gateway enable"],
    ["volumes", "Local and cluster volumes"],
    ["events", "unplaced"],
    ["services/missing", "This service does not exist"],
  ])("%s shows its data, passes axe and fits a phone", async (path, text) => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await visit(path);
    await see(text);
    expect(await findAxeViolations(page)).toEqual([]);
    await page.setViewportSize({ width: 360, height: 720 });
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(360);
    expect(
      await page.evaluate(
        "[...document.querySelectorAll('.tabs')].some((tabs) => tabs.scrollWidth > tabs.clientWidth)",
      ),
    ).toBe(false);
  });

  test("the map links to a task, whose URL survives a reload and whose console passes axe", async () => {
    await visit("nodes");
    await page.locator("canvas").click({ position: { x: 40, y: 90 } });
    await see("Desired state");
    await page.reload();
    await page.getByRole("heading", { name: "shop.1" }).waitFor();
    await see("Reserved 16 MiB");
    expect(await findAxeViolations(page)).toEqual([]);
    await link("Console").click();
    await button("Connect").click();
    await see("/ #");
    await see(/^Shift\+Tab leaves the console$/);
    expect(await findAxeViolations(page)).toEqual([]);
  });
});

describe.runIf(isPossible)("details", () => {
  test("the overview marks commands as code, offers only logs that can exist, and has room for names", async () => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await visit("overview");
    await page.locator("code", { hasText: /^swarmctl .* --constraint-add NEW$/ }).waitFor();
    expect(await link("Logs of unplaced").count()).toBe(0);
    expect((await page.locator("th", { hasText: "Service" }).boundingBox())?.width).toBeGreaterThan(
      240,
    );
  });

  test("a cron job shows the logs and tasks of its completed run", async () => {
    await swarm.local.mustCtl("job", "run", "backup");
    await visit("services/backup/logs");
    await see("saved");
    expect(await findAxeViolations(page)).toEqual([]);
    await link("Tasks").click();
    await see(/^Complete$/);
    expect(await page.getByText("outdated").count()).toBe(0);
    await link("Summary").click();
    await see("1 done");
    await page.getByRole("region", { name: "Runs" }).getByRole("link").click();
    await see("1 task completed");
  });

  test("the labels of the CPU axis rise in equal steps", async () => {
    await visit("jobs");
    await page.evaluate(`{
      const { fillText } = CanvasRenderingContext2D.prototype;
      CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
        if (text === "0%") window.ticks = [];
        if (/^[0-9.]+%$/.test(text)) window.ticks.push(parseFloat(text));
        fillText.call(this, text, ...place);
      };
    }`);
    await visit("services/shop");
    await expect
      .poll(() => page.evaluate("window.ticks?.length ?? 0"), { timeout: chartTimeoutMs })
      .toBeGreaterThan(1);
    const ticks: number[] = await page.evaluate("window.ticks");
    expect(ticks).toEqual(ticks.map((_, index) => index * (ticks[1] ?? 0)));
  });

  test("the checks detect an unlabeled button and a script that violates the CSP", async () => {
    await visit("missing");
    const refusal = page.waitForEvent("console");
    await page.evaluate(
      "document.body.append(document.createElement('button'), Object.assign(document.createElement('script'), { src: 'data:,' }))",
    );
    await refusal;
    expect((await findAxeViolations(page)).join()).toContain("button-name");
    expect(errors.splice(0).join()).toContain("Content Security Policy");
  });
});

describe.runIf(isPossible)("access", () => {
  test("the page explains a wrong key, read-only mode and a lost connection", async () => {
    await page.close();
    await web.stop();
    web = await startWeb(swarm.local.manager, "--read-only");
    ({ page, errors } = await openPage(browser, new URL("/#key=wrong", web.url).href));
    await see("This page needs its key");
    expect(await findAxeViolations(page)).toEqual([]);

    await page.evaluate(`location.hash = "${new URL(web.url).hash}"`);
    await link("shop").first().click();
    await link("Console").click();
    await see("disabled in read-only mode");
    expect(await page.getByRole("main").getByRole("button").count()).toBe(0);

    await swarm.kill(swarm.local.manager);
    await see("may be out of date");
    expect(await findAxeViolations(page)).toEqual([]);
    swarm.local.manager.start();
    await page.getByText("may be out of date").waitFor({ state: "detached" });
  });
});
