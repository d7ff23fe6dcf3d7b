// A user of the web UI, in a browser profile of their own. It selects by role and name, so that layouts can change.
import type { Browser, Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { findAxeViolations, openPage } from "./web-page.ts";

type Text = string | RegExp;

const tabStopsMax = 80;
const narrowest = { width: 360, height: 720 };
const overflows = `[...document.querySelectorAll("html, dialog, .tabs")].some((it) => it.scrollWidth > it.clientWidth)`;
/** Finds what only a user's text could have put into the page. */
const injections = `[...document.querySelectorAll("img:not([src='/icon.svg']), [onerror], a[href]")]
  .filter((it) => !/^(#\\/|https?:\\/\\/)/.test(it.getAttribute("href"))).map((it) => it.outerHTML)`;

export class Visitor {
  readonly page: Page;
  readonly dialog: Locator;
  /** Exceptions and console errors. */
  readonly errors: string[];
  /** The messages that the server has sent over WebSockets. */
  readonly messages: string[] = [];
  /** An open dialog hides the rest of the page. */
  readonly #front: Locator;

  private constructor({ page, errors }: { page: Page; errors: string[] }) {
    this.page = page;
    this.errors = errors;
    this.dialog = page.getByRole("dialog");
    this.#front = page.locator("dialog, body:not(:has(dialog))");
    page.on("websocket", (socket) =>
      socket.on("framereceived", ({ payload }) => this.messages.push(String(payload))),
    );
  }

  static async open(browser: Browser, url: string): Promise<Visitor> {
    const visitor = new Visitor(await openPage(browser, "about:blank"));
    await visitor.page.goto(url);
    return visitor;
  }

  button = (name: Text) => this.#front.getByRole("button", { name, exact: true }).first();
  link = (name: Text) => this.#front.getByRole("link", { name, exact: true }).first();
  field = (name: Text) => this.#front.getByLabel(name, { exact: true });
  see = (text: Text) => this.#front.getByText(text).filter({ visible: true }).first().waitFor();
  /** The command is folded away in a plan. */
  seeCommand = (text: string) => this.dialog.getByText(text).waitFor({ state: "attached" });
  visit = (path: string) => this.page.goto(new URL(`/#/${path}`, this.page.url()).href);

  /** Waits for the text. Then runs axe in both themes, and checks that all fits a phone and has no foreign markup. */
  async check(text: Text): Promise<void> {
    const { page } = this;
    await this.see(text);
    expect(await findAxeViolations(page)).toEqual([]);
    expect(await page.evaluate(injections)).toEqual([]);
    const size = page.viewportSize() ?? narrowest;
    await page.setViewportSize(narrowest);
    await expect.poll(() => page.evaluate(overflows), { timeout: 30_000 }).toBe(false);
    await page.setViewportSize(size);
  }

  /** Opens an action's dialog, and checks it. */
  async begin(button: Text, text: Text): Promise<void> {
    await this.button(button).click();
    await this.dialog.waitFor();
    await this.check(text);
  }

  /** Confirms the plan, and waits for a verdict that is not a failure. */
  async confirm(button: string, verdict: Text): Promise<void> {
    await this.dialog.getByRole("button", { name: button, exact: true }).click();
    await this.seeVerdict(verdict);
  }

  seeVerdict = (name: Text) =>
    this.dialog.getByRole("status").getByRole("heading", { name }).waitFor();

  async finish(button: string, verdict: Text): Promise<void> {
    await this.confirm(button, verdict);
    await this.escape();
  }

  async escape(): Promise<void> {
    await this.page.keyboard.press("Escape");
    await this.dialog.waitFor({ state: "detached" });
  }

  /** Reaches a control with the Tab key alone. Then types the text, which is Enter by default. */
  async press(control: Locator, text = "\n"): Promise<void> {
    await control.and(this.page.locator(":not(:disabled)")).waitFor();
    for (let count = 0; !(await control.evaluate((it) => it.matches(":focus"))); count += 1) {
      expect(count, `the Tab key does not reach ${control}`).toBeLessThan(tabStopsMax);
      await this.page.keyboard.press("Tab");
    }
    await this.page.keyboard.type(text);
  }

  /** The page itself counts. The work must type with the keyboard, because `fill` would save a user's click. */
  async countClicks(work: () => Promise<void>): Promise<number> {
    await this.page.evaluate("window.clicks = 0, void (onpointerdown = () => { clicks += 1; })");
    await work();
    return await this.page.evaluate("window.clicks");
  }

  /** Returns all that the browser keeps for the site. */
  async readStorage(): Promise<string> {
    const lasting = await this.page.context().storageState({ indexedDB: true });
    const ofTab = await this.page.evaluate(
      "JSON.stringify([sessionStorage, history.state, location.href, window.name])",
    );
    return `${JSON.stringify(lasting)} ${ofTab}`;
  }
}
