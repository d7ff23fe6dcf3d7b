// Measures the page of `swarmctl web` in Chromium, through the real server, while 1,000 tasks change each second.
import { setTimeout } from "node:timers/promises";
import type { Page } from "playwright-core";
import { startWebServer } from "../../packages/swarmctl/src/ui/web/server/web-server.ts";
import { buildPage } from "../build/page.ts";
import { launchChromium } from "../lib/browser/chromium.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import {
  type ChangingView,
  nodeCount,
  startChangingView,
  taskCount,
  tasksPerUpdate,
} from "./changing-view.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";

/** Includes one refresh of usage. */
const windowMs = 5000;
const warmUpMs = 1000;

const screens = {
  overview: "overview",
  services: "services",
  "node map": "nodes",
  "node table": "nodes?view=table",
  "tasks of a service": "services/app-0/tasks",
};

/** A row of the swarm: a stack's card, or a row of a table, which the overview of earlier releases starts with. */
const row = ".stack-card, td";

/** Resolves with the time since navigation, after the first frame that has such a row. */
const watchFirstPaint = `window.firstPaint = new Promise((resolve) => {
  const observer = new MutationObserver(() => {
    if (document.querySelector("${row}") === null) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
  });
  observer.observe(document, { childList: true, subtree: true });
})`;

export async function measureWebPage(
  { signal }: Place,
  roundCount: number,
): Promise<readonly Figure[]> {
  if (!hasProgramsFor("the web UI benchmark", ["chromium"])) return [];
  const { assets } = await buildPage();
  const browser = await launchChromium();
  const view = startChangingView();
  const server = await startWebServer({
    session: view.session,
    assets,
    port: 0,
    isReadOnly: true,
    target: "bench",
  });
  try {
    const samples = new Map<string, number[]>();
    for (let round = 0; round < roundCount; round += 1) {
      // Each page has its own, empty cache.
      const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      for await (const [name, ms] of measureRound(page, server.url, view, signal))
        samples.set(name, [...(samples.get(name) ?? []), ms]);
      await page.close();
    }
    return [...samples].map(([name, values]) => ({ name, unit: "ms", summary: summarize(values) }));
  } finally {
    view.stop();
    await browser.close();
    await server.close();
  }
}

async function* measureRound(
  page: Page,
  url: string,
  view: ChangingView,
  signal: AbortSignal,
): AsyncGenerator<readonly [string, number]> {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  const readCpuMs = async (): Promise<number> => {
    const { metrics } = await devtools.send("Performance.getMetrics");
    return 1000 * Number(metrics.find(({ name }) => name === "TaskDuration")?.value);
  };
  await page.addInitScript(watchFirstPaint);
  await page.goto(url);
  yield [
    `web UI, ${nodeCount} nodes and ${taskCount} tasks: first paint with data`,
    await page.evaluate<number>("firstPaint"),
  ];
  yield ["- main-thread CPU until then", await readCpuMs()];
  for (const [name, path] of Object.entries(screens)) {
    await page.goto(new URL(`/#/${path}`, url).href);
    await page.locator(`${row}, canvas`).first().waitFor();
    await setTimeout(warmUpMs, undefined, { signal });
    const [cpuMs, updates] = [await readCpuMs(), view.countUpdates()];
    await setTimeout(windowMs, undefined, { signal });
    // All CPU time is charged to the ten frames a second that show an update, and none to the idle frames between.
    yield [
      `- ${name}: mean CPU per frame with ${tasksPerUpdate} changes`,
      ((await readCpuMs()) - cpuMs) / (view.countUpdates() - updates),
    ];
  }
}
