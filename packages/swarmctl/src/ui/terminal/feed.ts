// Keeps `TopData` current, by fetching what the screen needs from the session.

import { ViewMirror } from "../../view-model/mirror.ts";
import type { QueryName } from "../../view-model/queries.ts";
import type { LogLine, LogRequest, ViewSession } from "../../view-model/session.ts";
import type { Body } from "../top/body.ts";
import { noUsage, type TopData, toUsageIndex } from "../top/data.ts";
import { appendLogs } from "../top/log-body.ts";
import {
  excerptNeed,
  logNeed,
  pageNeed,
  rankingNeed,
  totalsNeed,
  trendNeed,
} from "../top/needs.ts";
import type { TopState } from "../top/state.ts";
import { Poll } from "./poll.ts";

/** Rows that only scroll past get no history and no log lines. */
const scrollPauseMs = 150;
/** Keeps ages current in an idle swarm. */
const tickMs = 1000;

export interface FeedOptions extends Pick<TopData, "target" | "isReadOnly" | "user"> {
  readonly session: ViewSession;
  readonly now: () => number;
}

export class Feed {
  readonly #options: FeedOptions;
  readonly #onChange: (isAwaited: boolean) => void;
  readonly #page: Poll<QueryName>;
  readonly #usage: Readonly<Record<"totals" | "ranking" | "trends", Poll<"usage">>>;
  readonly #excerpt: Poll<"excerpt">;
  #quotedId = "";
  #data: TopData;
  #log: (LogRequest & { readonly stop: () => void }) | undefined;

  /** `isAwaited` marks the first data of a page, which the user is waiting for. */
  constructor(options: FeedOptions, onChange: (isAwaited: boolean) => void) {
    const { session, target, isReadOnly, user, now } = options;
    this.#options = options;
    this.#onChange = onChange;
    this.#data = {
      target,
      isReadOnly,
      user,
      nowMs: now(),
      mirror: new ViewMirror(),
      totals: noUsage,
      ranking: noUsage,
      trends: noUsage,
      answers: {},
      logs: [],
      logsEnd: undefined,
    };
    this.#page = new Poll(session, (outcome, name) =>
      this.#change({ answers: { [name]: outcome } }, this.#data.answers[name] === undefined),
    );
    this.#excerpt = new Poll(session, (outcome) => {
      if (outcome.ok) this.#change({ excerpt: { taskId: this.#quotedId, ...outcome.value } });
    });
    const poll = (part: "totals" | "ranking" | "trends"): Poll<"usage"> =>
      new Poll(session, (outcome) => this.#change({ [part]: toUsageIndex(outcome) }));
    this.#usage = { totals: poll("totals"), ranking: poll("ranking"), trends: poll("trends") };
  }

  get data(): TopData {
    return this.#data;
  }

  /** Returns a stop function. */
  start(): () => void {
    const ticker = setInterval(() => this.#change({}), tickMs);
    this.#usage.totals.set(totalsNeed);
    const unsubscribe = this.#options.session.subscribe((update) => {
      const { mirror } = this.#data;
      const isNewState = update.connection.state !== mirror.connection.state;
      mirror.apply(update);
      this.#change({}, isNewState);
    });
    return () => {
      clearInterval(ticker);
      unsubscribe();
      this.forgetPage();
      for (const poll of Object.values(this.#usage)) poll.set(undefined);
    };
  }

  /** Call this before composing a page, so that it never shows the data of another. */
  followPage(state: TopState): void {
    if (this.#page.set(pageNeed(state.page))) this.#data = { ...this.#data, answers: {} };
    if (this.#usage.ranking.set(rankingNeed(state.page)))
      this.#data = { ...this.#data, ranking: noUsage };
    this.#followLogs(logNeed(state, this.#data));
  }

  followRows(body: Body): void {
    this.#quotedId = body.quotedId ?? "";
    this.#excerpt.set(excerptNeed(body), scrollPauseMs);
    const need = trendNeed(body, this.#data);
    if (this.#usage.trends.set(need, scrollPauseMs) && need === undefined)
      this.#change({ trends: noUsage });
  }

  /** Makes the next `followPage` load the page again. */
  forgetPage(): void {
    this.#page.set(undefined);
    this.#excerpt.set(undefined);
    this.#followLogs(undefined);
  }

  #followLogs(request: LogRequest | undefined): void {
    if (request?.id === this.#log?.id && request?.container === this.#log?.container) return;
    this.#log?.stop();
    const logs: LogLine[] = [];
    this.#data = { ...this.#data, logs, logsEnd: undefined };
    this.#log = request && {
      ...request,
      stop: this.#options.session.followLogs(request, {
        onData: (lines) => {
          appendLogs(logs, lines);
          this.#change({});
        },
        onEnd: (logsEnd) => this.#change({ logsEnd }),
      }),
    };
  }

  #change(part: Partial<TopData>, isAwaited = false): void {
    this.#data = { ...this.#data, ...part, nowMs: this.#options.now() };
    this.#onChange(isAwaited);
  }
}
