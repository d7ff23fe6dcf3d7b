// Keeps the service list of `swarmctl web` open in a browser for the whole run, without reloading it.
import type { CDPSession, Page } from "playwright-core";
import { launchChromium } from "../../scripts/lib/browser/chromium.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { openPage, startWeb } from "../lib/swarm/web-page.ts";

export class OpenPage {
  readonly serverPid: number;
  readonly #page: Page;
  readonly #devTools: CDPSession;
  readonly #exceptions: Error[] = [];

  private constructor(page: Page, devTools: CDPSession, serverPid: number) {
    this.#page = page;
    this.#devTools = devTools;
    this.serverPid = serverPid;
    page.on("pageerror", (error) => this.#exceptions.push(error));
  }

  static async start(
    manager: LocalNode,
    cleanUp: (step: () => unknown) => void,
  ): Promise<OpenPage> {
    const web = await startWeb(manager);
    cleanUp(web.stop);
    const browser = await launchChromium();
    cleanUp(() => browser.close());
    const { page } = await openPage(browser, `${web.url}/services`);
    return new OpenPage(page, await page.context().newCDPSession(page), web.pid);
  }

  async untilService(name: string, state: "visible" | "hidden"): Promise<void> {
    await this.#page.getByRole("link", { name, exact: true }).first().waitFor({ state });
  }

  async check(): Promise<void> {
    await this.#page.getByText("Reconnecting.").waitFor({ state: "hidden" });
    await this.untilService("shop_web", "visible");
    const [exception] = this.#exceptions.splice(0);
    if (exception !== undefined) throw new Error(`the page threw ${exception.stack}`);
  }

  async measureHeapBytes(): Promise<number> {
    await this.#devTools.send("HeapProfiler.collectGarbage");
    return (await this.#devTools.send("Runtime.getHeapUsage")).usedSize;
  }
}
