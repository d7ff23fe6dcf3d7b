import { expect, test } from "vitest";
import { aSwarm } from "../testing/a-swarm.ts";
import { aNode, aService, aTask } from "../testing/builders.ts";
import { composePanes } from "./screen.ts";
import { type Overview, toOverview } from "./swarm.ts";
import { findSelected, firstViewpoint, type Press, pressKey } from "./viewpoint.ts";

const services = ["api", "db", "web"].map((name) => aService(name));
const tasks = [aTask("api", 1), aTask("db", 1), aTask("db", 2)];
const overview = toOverview(aSwarm({ nodes: [aNode("a")], services, tasks }));

function press(at: Overview, ...presses: readonly Press[]) {
  return presses.reduce((viewpoint, key) => pressKey(at, viewpoint, key), firstViewpoint);
}

test("keys move the selection to the ends and no further", () => {
  const indexAfter = (...presses: readonly Press[]) =>
    findSelected(overview, press(overview, ...presses), "services");
  expect(indexAfter("up")).toBe(0);
  expect(indexAfter("down", "down", "up")).toBe(1);
  expect(indexAfter("page-down")).toBe(2);
  expect(indexAfter("page-down", "page-up")).toBe(0);
});

test("tab goes round the panes", () => {
  const keys = ["next-pane", "next-pane", "next-pane"] as const;
  const paneAfter = (count: number) => press(overview, ...keys.slice(0, count)).pane;
  expect([0, 1, 2, 3].map(paneAfter)).toEqual(["services", "tasks", "nodes", "services"]);
  expect(press(overview, "previous-pane").pane).toBe("nodes");
});

test("another service shows its tasks from the first on", () => {
  const second = press(overview, "down", "next-pane", "down");
  expect(findSelected(overview, second, "tasks")).toBe(1);
  const back = ["previous-pane", "up", "down"] as const;
  const again = back.reduce((at, key) => pressKey(overview, at, key), second);
  expect(findSelected(overview, again, "tasks")).toBe(0);
});

test("the selection stays with its object, and at its place when that goes", () => {
  const onDb = press(overview, "down");
  const without = (name: string) =>
    toOverview(aSwarm({ services: services.filter(({ id }) => id !== `service${name}id`) }));
  expect(findSelected(without("api"), onDb, "services")).toBe(0);
  expect(findSelected(without("db"), onDb, "services")).toBe(1);
  expect(findSelected(toOverview(aSwarm({})), onDb, "services")).toBe(-1);
});

test("of thousands of tasks those around the selected one are on the screen", () => {
  const many = Array.from({ length: 5000 }, (_, index) => aTask("web", index + 1));
  const large = toOverview(aSwarm({ services: [aService("web")], tasks: many }));
  const slotsAfter = (...presses: readonly Press[]) => {
    const panes = composePanes(large, press(large, "next-pane", ...presses), 20);
    const rows = panes.find(({ name }) => name === "tasks")?.rows ?? [];
    const selected = rows.findIndex(({ isSelected }) => isSelected);
    return [rows[0]?.cells[0], rows.at(-1)?.cells[0], rows[selected]?.cells[0]];
  };
  expect(slotsAfter()).toEqual(["web.1", "web.11", "web.1"]);
  expect(slotsAfter("page-down", "page-down")).toEqual(["web.16", "web.26", "web.21"]);
  const end = Array.from({ length: 500 }, () => "page-down" as const);
  expect(slotsAfter(...end)).toEqual(["web.4990", "web.5000", "web.5000"]);
});

test("a task that was stopped before it started is not shown as waiting", () => {
  const status = { state: "PENDING", err: "no suitable node" } as const;
  const waiting = [
    aTask("api", 1, { status }),
    aTask("api", 2, { status, desiredState: "SHUTDOWN" }),
  ];
  const panes = composePanes(toOverview(aSwarm({ services, tasks: waiting })), firstViewpoint, 40);
  const rows = panes.find(({ name }) => name === "tasks")?.rows ?? [];
  expect(rows.map(({ cells, isBad }) => [cells[1], cells[3], isBad])).toEqual([
    ["PENDING", "no suitable node", true],
    ["CANCELLED", "", false],
  ]);
});

test("no cell has a control character", () => {
  const name = "a\u001b]0;title\u0007\u009b2J";
  const swarm = aSwarm({
    nodes: [aNode(name)],
    services: [aService(name)],
    tasks: [aTask(name, 1, { status: { err: name } })],
  });
  const rows = composePanes(toOverview(swarm), firstViewpoint, 40).flatMap((pane) => pane.rows);
  expect(rows).toHaveLength(3);
  expect(rows.flatMap(({ cells }) => cells).join("")).not.toMatch(/\p{Cc}/u);
});
