import { type Line, span, wrap } from "./text.ts";

const keysWidth = 18;

const sections: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Navigate: {
    "1-9, tab": "switch views",
    ":": "go to a view by name, such as :nodes or :svc",
    "up down, k j": "move by one row",
    "pgup pgdn, g G": "move by one page, or to the start or end",
    "enter, esc": "open the selected row, or go back",
    "/": "filter by words; !word excludes",
    "N S C M A": "sort by name, status, CPU, memory or age; again to reverse",
    "< >, I": "sort by the previous or next column, or invert the order",
    "ctrl-r, ctrl-l": "reload the page, or redraw the screen",
    "q, ctrl-c": "quit",
  },
  Inspect: {
    d: "describe a service, task or node",
    w: "explain why it is not running",
    l: "logs of a service or task",
    e: "events of a service or node",
    h: "revision history of a service",
    c: "containers of a task that has several",
    a: "show or hide tasks that have stopped",
    s: "open a shell in a task; ctrl-] disconnects",
  },
  "Change (shows a plan, which y confirms)": {
    s: "scale a service",
    r: "restart a service, or drain a node",
    u: "roll back a service, or activate a node",
    p: "promote canaries",
    t: "run a job now",
  },
  Logs: { f: "pause or follow", w: "wrap long lines", t: "show timestamps" },
};

export function helpLines(width: number): readonly Line[] {
  return Object.entries(sections).flatMap(([title, keys]) => [
    [span(` ${title}`, "strong")],
    ...Object.entries(keys).flatMap(([key, text]) =>
      wrap(span(text), width, span(`  ${key}`.padEnd(keysWidth), "accent")),
    ),
    [],
  ]);
}
