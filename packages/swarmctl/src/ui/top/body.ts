import type { LogLine } from "../../view-model/session.ts";
import type { Page, Target } from "./state.ts";
import type { Line } from "./text.ts";

/** A page as it is shown. Keys act on this, and not on newer data that the user has not seen yet. */
export interface Body {
  /** The page with its selection and scroll position adjusted to the data. */
  readonly page: Page;
  readonly lines: readonly Line[];
  /** Shown after the breadcrumbs, such as `3/20`. */
  readonly status: string;
  /** The distance of Page Up and Page Down. */
  readonly pageSize: number;
  /** Returns the page after a move by this many rows or lines, which may be infinite. */
  readonly move: (distance: number) => Page;
  readonly target?: Target | undefined;
  /** The task whose last log lines the page would show. */
  readonly quotedId?: string | undefined;
  readonly visibleIds?: readonly string[];
  /** The first log line on the screen. */
  readonly firstLine?: LogLine | undefined;
  /** The visible columns that can be sorted by. */
  readonly sortTitles?: readonly string[];
}
