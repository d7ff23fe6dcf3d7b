// The page of `swarmctl web` in Chromium, with the built programs and a real engine. The tests share a swarm, in order.
import { beforeAll, describe, expect, test } from "vitest";
import { sections } from "../../packages/swarmctl/src/ui/web/page/sections.ts";
import { WebLab } from "../lib/swarm/web-lab.ts";
import { findAxeViolations } from "../lib/swarm/web-page.ts";
import type { Visitor } from "../lib/swarm/web-visitor.ts";

const lab = new WebLab({ what: "the web UI" });
const { create, ctl, isPossible } = lab;
const chartTimeoutMs = 90_000;
const markup = "<img src=x onerror=alert(1)>";
const oddStack = `javascript:alert(1)//"${markup}`;

let user: Visitor;
let shopId: string;

describe.runIf(isPossible)("an empty swarm", () => {
  test("shows what to do next, and the state of each step", async () => {
    user = await lab.open((await lab.serve(lab.swarm.local.manager)).url);
    const steps = user.page.getByRole("region", { name: "Next steps" }).getByRole("listitem");
    await user.check("Next steps");
    expect(
      await steps.filter({ hasText: "not set up" }).getByRole("heading").allTextContents(),
    ).toEqual(["Applications", "HTTPS", "Backups", "Notifications"]);
    await user.button("Enable HTTPS").click();
    await user.field("Email address").fill("ops@example.test");
    await user.begin("Show plan", "terms of service");
    await user.escape();
    // The delay keeps one task on the first version while the other crashes.
    const flags = ["--update-delay=1h", "--reserve-memory=16MiB", `--label=note=${markup}`];
    shopId = await create("shop", 2, ...flags, "--label=com.docker.stack.namespace=store");
    await steps.filter({ hasText: /Applications.*done/i }).waitFor();
  });
});

describe.runIf(isPossible)("operating a swarm", () => {
  beforeAll(async () => {
    await create("unplaced", 1, "--constraint", "node.labels.disk==ssd");
    const job = "service create -d --name backup --image swarmkit-test:latest --command echo";
    await ctl(`${job} --args saved --cron`, "0 3 29 2 *");
    await lab.swarm.untilRunning(shopId, 2);
  });

  test("a user finds a crashing service, reads its log, opens a console and rolls back", async () => {
    const crash = `echo 'no database ${markup}'; exit 3`;
    await ctl("service update --detach shop --args", crash);
    await user.page
      .getByRole("region", { name: "Problems" })
      .getByText(/(code|status|exit) \(?3/)
      .first()
      .waitFor();

    await user.link("Logs of shop").click();
    await user.page.getByRole("log").getByText(`no database ${markup}`).first().waitFor();
    expect(await user.page.locator("main img").count()).toBe(0);

    const survivor = (await lab.swarm.tasks(shopId)).find(
      ({ spec, desiredState }) =>
        desiredState === "RUNNING" && !spec.container?.args.includes(crash),
    );
    await user.link("Console").click();
    await user.page.getByRole("combobox", { name: "Task" }).selectOption(survivor?.id ?? "");
    await user.button("Connect").click();
    await user.see("/ #");
    await user.page.keyboard.insertText("echo $((6 * 7)) $(cat /etc/image)");
    await user.page.keyboard.press("Enter");
    await user.see("42 swarmkit-test:latest");
    await user.page.keyboard.press("Shift+Tab");
    expect(await user.page.locator(":focus").textContent()).toBe("Disconnect");

    await user.begin("Roll back", "Equivalent command");
    await user.seeCommand("swarmctl service rollback");
    expect((await lab.findService("shop"))?.spec.task.container?.args).toEqual([crash]);
    await user.finish("Roll back", /^Rolled back/);
    await user.link("Summary").click();
    await user.see(/^Healthy$/);
    await lab.swarm.untilRunning(shopId, 2, ({ spec }) => !spec.container?.args.includes(crash));
  });

  test("a service can be found and scaled with the keyboard alone", async () => {
    await user.page.keyboard.type("gs");
    await user.page.getByRole("searchbox").waitFor();
    await user.page.keyboard.type("/unpl");
    await user.link("shop").waitFor({ state: "detached" });
    await user.press(user.link("unplaced"));
    await user.page.locator("h1:focus", { hasText: "unplaced" }).waitFor();
    await user.press(user.button("Scale"));
    await user.page.locator("input:focus").waitFor();
    await user.page.keyboard.type("2");
    await user.check("from 1 to 2");
    await user.page.keyboard.press("Enter");
    await user.check("In progress");
    await user.escape();
    await user.see("0 of 2 tasks running");
    await user.page.locator("button:focus", { hasText: "Scale" }).waitFor();
    await user.page.keyboard.type("?");
    await user.check("Go to stacks");
    await user.escape();
  });
});

const screens = [
  ["overview", "node.labels.disk"],
  ["stacks", "store"],
  ["stacks/store", "No route or published port"],
  ["stacks/store/logs", "no database"],
  ["stacks/store/routes", /gateway/],
  ["services", "1 stack"],
  ["services/shop/tasks", "shop.2"],
  ["services/shop/logs", "no database"],
  ["services/shop/data", "No data"],
  ["services/shop/history", "Revision 2"],
  ["services/shop/events", "rolled back"],
  ["services/shop/inspect", markup],
  ["services/shop", "Reserved 32 MiB"],
  ["nodes", "2 tasks waiting for a node"],
  ["nodes?view=table", "Manager (leader)"],
  ["nodes/manager-1/tasks", "shop.2"],
  ["nodes/manager-1", "Disk I/O"],
  ["jobs", "0 3 29 2 *"],
  ["routes", /gateway is disabled/i],
  ["volumes", "Local and cluster volumes"],
  ["events", "unplaced"],
  ["services/missing", "This service does not exist"],
] as const;
/** The other files check these with their data. */
const checkedElsewhere = "audit backups configs networks notifications secrets users".split(" ");

describe.runIf(isPossible)("screens", () => {
  // Removes a toast, which could expire while axe examines it.
  beforeAll(async () => void (await user.page.reload()));

  test("every section of the navigation is checked", () => {
    const checked = [...screens.map(([path]) => path), ...checkedElsewhere];
    expect(checked).toEqual(expect.arrayContaining(sections.map(({ name }) => name)));
  });

  test.each(screens)("%s shows its data, passes axe and fits a phone", async (path, text) => {
    await user.visit(path);
    await user.check(text);
  });

  test("the map links to a task, whose URL survives a reload and whose console passes axe", async () => {
    await user.visit("nodes");
    await user.page.locator("canvas").click({ position: { x: 40, y: 90 } });
    await user.see("Desired state");
    await user.page.reload();
    await user.page.getByRole("heading", { name: "shop.1" }).waitFor();
    await user.check("Reserved 16 MiB");
    await user.link("Console").click();
    await user.button("Connect").click();
    await user.see("/ #");
    await user.check(/^Shift\+Tab leaves the console$/);
  });
});

describe.runIf(isPossible)("details", () => {
  test("the overview marks commands as code, offers only logs that can exist, and has room for names", async () => {
    await user.visit("overview");
    await user.page
      .getByRole("code")
      .getByText(/^swarmctl .* --constraint-add NEW$/)
      .waitFor();
    expect(await user.link("Logs of unplaced").count()).toBe(0);
    const heading = user.page.getByRole("columnheader", { name: "Service" });
    expect((await heading.boundingBox())?.width).toBeGreaterThan(240);
  });

  test("a user's text stays text in a link, and a route opens in a tab of its own", async () => {
    // Routes need the gateway, which runs on no node here.
    const gateway = "gateway enable -d --acme-directory none --constraint node.labels.edge==true";
    await ctl(`${gateway} --image swarmkit-test:latest --no-resolve-image`);
    const labels = [`com.docker.stack.namespace=${oddStack}`, "swarmkit.ts.routes=shop.test/@a:80"];
    await create("odd", 0, ...labels.map((it) => `--label=${it}`));
    await user.link(oddStack).click();
    await user.page.getByRole("heading", { name: oddStack }).waitFor();
    await user.check("shop.test/@a");
    const read = (it) => [it.href, it.target, it.rel];
    expect(await user.link("shop.test/@a").evaluate(read)).toEqual([
      "https://shop.test/@a",
      "_blank",
      "noopener noreferrer",
    ]);
  });
});

describe.runIf(isPossible)("jobs and charts", () => {
  test("a cron job shows the logs and tasks of its completed run", async () => {
    await ctl("job run backup");
    await user.visit("services/backup/logs");
    await user.check("saved");
    await user.link("Tasks").click();
    await user.see(/^Complete$/);
    expect(await user.page.getByText("outdated").count()).toBe(0);
    await user.link("Summary").click();
    await user.see("1 done");
    await user.begin("Run now", "Equivalent command");
    await user.escape();
    await user.page.getByRole("region", { name: "Runs" }).getByRole("link").click();
    await user.see("1 task completed");
  });

  test("the labels of the CPU axis rise in equal steps", async () => {
    await user.visit("jobs");
    await user.page.evaluate(`{
      const { fillText } = CanvasRenderingContext2D.prototype;
      CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
        if (text === "0%") window.ticks = [];
        if (/^[0-9.]+%$/.test(text)) window.ticks.push(parseFloat(text));
        fillText.call(this, text, ...place);
      };
    }`);
    await user.visit("services/shop");
    await expect
      .poll(() => user.page.evaluate("window.ticks?.length ?? 0"), { timeout: chartTimeoutMs })
      .toBeGreaterThan(1);
    const ticks: number[] = await user.page.evaluate("window.ticks");
    expect(ticks).toEqual(ticks.map((_, index) => index * (ticks[1] ?? 0)));
  });

  test("the checks detect an unlabeled button and a script that violates the CSP", async () => {
    await user.visit("missing");
    const refusal = user.page.waitForEvent("console");
    await user.page.evaluate(
      "document.body.append(document.createElement('button'), Object.assign(document.createElement('script'), { src: 'data:,' }))",
    );
    await refusal;
    expect((await findAxeViolations(user.page)).join()).toContain("button-name");
    expect(user.errors.splice(0).join()).toContain("Content Security Policy");
  });
});

describe.runIf(isPossible)("access", () => {
  test("the page explains a wrong key, read-only mode and a lost connection", async () => {
    await lab.close(user);
    const web = await lab.serve(lab.swarm.local.manager, "--read-only");
    user = await lab.open(new URL("/#key=wrong", web.url).href);
    await user.check("This page needs its key");

    await user.page.evaluate(`location.hash = "${new URL(web.url).hash}"`);
    await user.link("store").click();
    await user.link("shop").click();
    await user.link("Console").click();
    await user.see("disabled in read-only mode");
    expect(await user.page.getByRole("main").getByRole("button").count()).toBe(0);

    await lab.swarm.kill(lab.swarm.local.manager);
    await user.check("may be out of date");
    lab.swarm.local.manager.start();
    await user.page.getByText("may be out of date").waitFor({ state: "detached" });
  });
});
