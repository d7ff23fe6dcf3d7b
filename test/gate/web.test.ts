// The built page of `swarmctl web` reads and changes a swarm. test/e2e/web-page.test.ts checks its screens.
import { expect, onTestFinished, test } from "vitest";
import { launchChromium } from "../../scripts/lib/browser/chromium.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { findAxeViolations, openPage, startWeb } from "../lib/swarm/web-page.ts";
import { dockerWorkload } from "../lib/swarm/workload.ts";

const isPossible = hasEngineFor("the web UI") && hasProgramsFor("the web UI", ["chromium"]);

test.runIf(isPossible)("a user opens a service in the browser and scales it", async () => {
  const swarm = await TestSwarm.start(await dockerWorkload(testEngine), 0);
  onTestFinished(() => swarm.destroy());
  await swarm.create("shop", 1);
  const web = await startWeb(swarm.local.manager);
  onTestFinished(() => web.stop());
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const { page, errors } = await openPage(browser, web.url);

  await page.getByRole("link", { name: "shop", exact: true }).first().click();
  await page.getByRole("button", { name: "Scale", exact: true }).click();
  await page.getByRole("spinbutton", { name: "Replicas" }).fill("2");
  await page.getByText("from 1 to 2").first().waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("main").getByText("2 of 2 tasks running").first().waitFor();
  await page.getByRole("heading", { name: "Scaled shop to 2 replicas" }).waitFor();
  expect(await findAxeViolations(page)).toEqual([]);
  expect(errors).toEqual([]);
});
