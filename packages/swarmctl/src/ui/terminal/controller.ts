// Connects the pure state to the session: handles keys, runs their effects, and composes a screen after each change.

import type { ConsoleSize, Outcome } from "../../view-model/session.ts";
import { describeFailure } from "../top/data.ts";
import { pressKey } from "../top/keys.ts";
import { composeScreen, type Screen } from "../top/screen.ts";
import { type Effect, showView, type Target, type TopState } from "../top/state.ts";
import { type Line, span } from "../top/text.ts";
import { Feed, type FeedOptions } from "./feed.ts";

/** Changes in the swarm are drawn at most this often. Keys are drawn immediately. */
const redrawDelayMs = 250;

export interface Display {
  size(): ConsoleSize;
  show(lines: readonly Line[]): void;
  /** Clears the terminal and draws every line again. */
  repaint(): void;
  /** Hands the terminal to a shell, and resolves with a message after it has exited. */
  runShell(task: Target): Promise<Outcome<string>>;
  /** `failure` says why the session has ended, unless the user quit. */
  exit(failure?: string): void;
}

export class Controller {
  readonly #options: FeedOptions;
  readonly #display: Display;
  readonly #feed: Feed;
  #state: TopState = showView("problems").state;
  #screen: Screen | undefined;
  #redraw: NodeJS.Timeout | undefined;
  #connectionMessage = "";
  #mode: "running" | "shell" | "stopped" = "running";

  constructor(options: FeedOptions, display: Display) {
    this.#options = options;
    this.#display = display;
    this.#feed = new Feed(options, (isAwaited) => {
      if (isAwaited) this.draw();
      else this.#redraw ??= setTimeout(() => this.draw(), redrawDelayMs);
    });
  }

  /** Returns a stop function. */
  start(): () => void {
    const stopFeed = this.#feed.start();
    return () => {
      this.#mode = "stopped";
      stopFeed();
      clearTimeout(this.#redraw);
    };
  }

  press(key: string): void {
    if (this.#screen === undefined || this.#mode !== "running") return;
    if (key === "ctrl-l") {
      this.#display.repaint();
      return;
    }
    const { state, effect } = pressKey(this.#state, key, this.#screen.body, this.#feed.data);
    this.#state = state;
    if (effect !== undefined) void this.#run(effect);
    this.draw();
  }

  draw(): void {
    clearTimeout(this.#redraw);
    this.#redraw = undefined;
    if (this.#mode !== "running") return;
    const { connection, problems } = this.#feed.data.mirror;
    if (connection.state === "failed") this.#display.exit(connection.message);
    if (this.#screen === undefined && problems.rows.size === 0)
      this.#state = showView("services").state;
    this.#feed.followPage(this.#state);
    this.#screen = composeScreen(this.#state, this.#feed.data, this.#display.size());
    this.#state = { ...this.#state, page: this.#screen.body.page };
    this.#feed.followRows(this.#screen.body);
    this.#display.show(this.#screen.lines);
    // ssh writes to the terminal when it disconnects or connects, which shifts the lines that are not redrawn.
    if (connection.message !== this.#connectionMessage) this.#display.repaint();
    this.#connectionMessage = connection.message;
  }

  async #run(effect: Effect): Promise<void> {
    const { session } = this.#options;
    switch (effect.kind) {
      case "quit":
        this.#mode = "stopped";
        return this.#display.exit();
      case "refresh":
        return this.#feed.forgetPage();
      case "plan": {
        const plan = await session.plan(effect.action);
        const { page } = this.#state;
        // The user may have canceled it, and asked for another plan.
        if (page.kind !== "plan" || page.action !== effect.action) return;
        this.#state = { ...this.#state, page: { ...page, plan } };
        return this.draw();
      }
      case "apply": {
        const outcome = await session.apply(effect.action, effect.basis);
        return this.#report(outcome.ok ? { ok: true, value: outcome.value.text } : outcome);
      }
      case "shell": {
        this.#mode = "shell";
        const outcome = await this.#display.runShell(effect.task);
        if (this.#mode === "shell") this.#mode = "running";
        return this.#report(outcome);
      }
    }
  }

  #report(outcome: Outcome<string>): void {
    const notice = outcome.ok
      ? span(outcome.value, "good")
      : span(`Error: ${describeFailure(outcome.failure)}`, "bad");
    this.#state = { ...this.#state, notice };
    this.draw();
  }
}
