// Runs `swarmctl web` and checks its page in a browser.
import { spawn } from "node:child_process";
import { once } from "node:events";
import axe from "axe-core";
import type { Browser, Page } from "playwright-core";
import { waitUntil } from "../../../scripts/lib/base/run.ts";
import { LocalNode, toSwarmctlCommand } from "../../../scripts/lib/swarm/local-swarm.ts";

const timeoutMs = 90_000;

export interface WebCommand {
  /** Includes the key. */
  readonly url: string;
  readonly pid: number;
  stop(): Promise<void>;
}

/** `target` is a manager, or the environment variables that lead to one. */
export async function startWeb(
  target: LocalNode | NodeJS.ProcessEnv,
  ...flags: readonly string[]
): Promise<WebCommand> {
  const { words, environment } = toSwarmctlCommand(["web", ...flags]);
  const own = target instanceof LocalNode ? { SWARM_SOCKET: target.controlSocket } : target;
  const child = spawn(process.execPath, words, { env: { ...environment, ...own } });
  const exited = once(child, "exit");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (data) => {
      output += data;
    });
  }
  const stop = async (): Promise<void> => {
    child.kill();
    await exited;
  };
  try {
    return {
      url: await waitUntil(() => /http:\S+(?=\s)/.exec(output)?.[0], { what: "a link", timeoutMs }),
      pid: child.pid ?? 0,
      stop,
    };
  } catch (cause) {
    await stop();
    throw new Error(`swarmctl web printed: ${output}`, { cause });
  }
}

/** `errors` collects exceptions and console errors, which include CSP violations. */
export async function openPage(
  browser: Browser,
  url: string,
): Promise<{ page: Page; errors: string[] }> {
  const page = await browser.newPage({ reducedMotion: "reduce", ignoreHTTPSErrors: true });
  page.setDefaultTimeout(timeoutMs);
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(String(error.stack)));
  page.on("console", (message) => {
    if (message.type() === "error") errors.push(message.text());
  });
  await page.goto(url);
  return { page, errors };
}

/** The rules of axe to run in each theme. The themes differ only in their colors. */
const rulesByTheme = { light: undefined, dark: ["color-contrast", "link-in-text-block"] };

/** Runs axe on the current screen in both themes. */
export async function findAxeViolations(page: Page): Promise<readonly string[]> {
  // The spinner of an action in progress does not mean that content is still missing.
  await page.locator(".spinner:not(.verdict *)").first().waitFor({ state: "detached" });
  if (await page.evaluate("typeof axe === 'undefined'")) await page.evaluate(axe.source);
  const found: string[] = [];
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    const runOnly = rulesByTheme[colorScheme];
    // Preloading would fetch the style sheet, which the CSP forbids. Selectors are slow to compute, and unused.
    const options = { preload: false, selectors: false, resultTypes: ["violations"], runOnly };
    const violations: axe.Result[] = await page.evaluate(
      `axe.run(${JSON.stringify(options)}).then((result) => result.violations)`,
    );
    for (const { id, nodes } of violations) {
      found.push(
        ...nodes.map(
          ({ html, failureSummary }) => `${colorScheme}: ${id}: ${html}: ${failureSummary}`,
        ),
      );
    }
  }
  return found;
}
