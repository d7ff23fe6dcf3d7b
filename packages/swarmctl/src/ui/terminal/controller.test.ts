// Drives `top` by keys, without Ink, and reads its screen as text.

import { EventEmitter, once } from "node:events";
import { getCodec } from "@swarmkit/proto";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import * as fc from "fast-check";
import stringWidth from "string-width";
import { expect, onTestFinished, test } from "vitest";
import { aNode, aService, aTask, secondsAgo, testNowMs } from "../../testing/builders.ts";
import { FakeSession } from "../../testing/fake-session.ts";
import { logLinesMax } from "../../view-model/log-limits.ts";
import type { UserSummary } from "../../view-model/rights.ts";
import type { LogLine } from "../../view-model/session.ts";
import { plainText } from "../top/text.ts";
import { Controller } from "./controller.ts";

const annotations = { name: "web", labels: { "com.docker.stack.namespace": "shop" } };
const pending = {
  nodeId: "",
  spec: { ...aTask("db", 2).spec, resources: { reservations: { memoryBytes: 2 ** 33 } } },
  status: {
    state: "PENDING",
    timestamp: secondsAgo(90),
    err: "no suitable node (insufficient resources on 2 nodes)",
  },
} as const;
const swarm = {
  nodes: [aNode("a"), aNode("b")],
  services: [
    aService("api"),
    aService("db"),
    aService("web", { spec: { ...aService("web").spec, annotations } }),
  ],
  tasks: [
    ...["api", "web"].flatMap((name) => [aTask(name, 1), aTask(name, 2)]),
    aTask("db", 1),
    aTask("db", 2, pending),
    aTask("db", 3, { ...pending, desiredState: "REMOVE" }),
  ],
};

function aSession(): FakeSession {
  const session = new FakeSession(swarm);
  const figures = (cpuCores: number) => ({
    latest: { cpuCores, memoryBytes: 2 ** 28 },
    history: [0, 0.5, 1].map((share) => ({ cpuCores: share * cpuCores, memoryBytes: 2 ** 28 })),
  });
  const listing =
    <Row>(row: Row) =>
    () => ({ rows: [row], notes: [] });
  const [earlier, later] = [testNowMs - 600_000, testNowMs + 9e8];
  session.answers = {
    usage: ({ withNodes, withServices, withTasks }) =>
      getCodec("GetUsageResponse").create({
        nodes: withNodes
          ? [{ nodeId: "nodeaid", cpuCount: 2, memoryTotalBytes: 2 ** 30, ...figures(2) }]
          : [],
        services: withServices ? [{ serviceId: "servicewebid", ...figures(1.5) }] : [],
        tasks: withTasks ? [{ taskId: "taskweb2", ...figures(0.75) }] : [],
      }),
    jobs: listing({
      id: "j",
      name: "backup",
      schedule: "@daily",
      lastAt: earlier,
      result: "failed",
      error: "exit 1",
      nextAt: later,
    }),
    routes: listing({
      id: "r",
      name: "shop.example.com",
      serviceId: "servicewebid",
      serviceName: "web",
      port: 80,
      healthyBackends: 1,
      backends: 2,
      certificate: "valid",
      expiresAt: later,
    }),
    volumes: listing({
      id: "v",
      name: "data",
      scope: "local",
      driver: "local",
      nodeIds: ["nodeaid"],
      status: "in use",
      bytes: 4096,
      users: ["db.1"],
      copy: "current",
      lastUse: "1m ago by db.1",
    }),
    events: listing({
      at: earlier,
      kind: "node",
      action: "update",
      objectId: "nodeaid",
      name: "a",
      message: "is ready",
    }),
    history: listing({
      number: 4,
      createdAt: earlier,
      cause: "update",
      outcome: "completed",
      changes: "image",
      isCurrent: false,
    }),
  };
  return session;
}

function start({
  session = aSession(),
  columns = 80,
  rows = 12,
  isReadOnly = false,
  user = undefined as UserSummary | undefined,
} = {}) {
  const events = new EventEmitter();
  let text = "";
  const controller = new Controller(
    { session, isReadOnly, user, target: "me@manager", now: () => testNowMs },
    {
      size: () => ({ columns, rows }),
      repaint: () => undefined,
      show: (lines) => {
        text = lines.map((line) => plainText(line).trimEnd()).join("\n");
        events.emit("shown");
      },
      runShell: async () => ({ ok: true, value: "" }),
      exit: () => undefined,
    },
  );
  const stop = controller.start();
  onTestFinished(stop);
  /** Keys are separated by spaces. Returns the screen. */
  const press = (keys = ""): string => {
    controller.draw();
    for (const key of keys.match(/\S+/g) ?? []) controller.press(key);
    return text;
  };
  const see = async (part: string): Promise<string> => {
    while (!text.includes(part)) await once(events, "shown");
    return text;
  };
  const applied = () => session.calls.filter((call) => call.startsWith("apply"));
  return { session, press, see, stop, applied };
}

function aLine(at: number, text = `line ${at}.`): LogLine {
  return { at, taskId: "taskdb1", task: "db.1", stream: "stdout", text };
}

test("a tour of the views renders each screen", async () => {
  const { press, see } = start({ rows: 20 });
  const screens: string[] = [];
  for (const [keys, part] of [
    ["", "Memory"],
    ["enter j", "canceled"],
    ["2", "shop"],
    ["enter", "█"],
    ["5", "█"],
    ["r", "Plan to"],
    ["n 6", "backup"],
    [": r o enter", "example"],
    ["tab", "4 KiB"],
    ["9", "is ready"],
    ["d", "too old"],
    ["?", "Navigate"],
  ] as const) {
    press(keys);
    screens.push(`=== Keys: ${keys || "none"}\n${(await see(part)).replace(/\n{3,}/g, "\n\n")}\n`);
  }
  await expect(screens.join("\n")).toMatchFileSnapshot("../../../testdata/top.txt");
});

test("a problem has its task's last log lines between the cause and the remedy", async () => {
  const status = { state: "FAILED", err: "task: non-zero exit (1)" } as const;
  const session = new FakeSession({
    ...swarm,
    services: [aService("db")],
    tasks: [aTask("db", 1, { status })],
  });
  session.answers.excerpt = ({ taskId }) => ({ lines: ["starting", `FATAL: ${taskId}`, "bye"] });
  const { press, see } = start({ session, rows: 30 });
  press();
  expect(await see("FATAL")).toMatch(
    /Why: .*\n Log: starting\n Log: FATAL: taskdb1\n Log: bye\n Fix: /,
  );
  expect(press("3")).toMatch(/Why: .*\n Log: FATAL: taskdb1\n Fix: /);
  expect(press("w")).toMatch(/Log: starting\n.*\n Log: bye\n Fix: /);
});

test("the selection follows its object, and keeps its position once the object is gone", () => {
  const { session, press } = start();
  expect(press("5 j")).toContain("> b");
  session.replace({ nodes: ["a", "a2", "b", "c"].map((name) => aNode(name)) });
  expect(press()).toContain("> b");
  expect(press("enter escape")).toContain("> b");
  session.replace({ nodes: ["a", "a2", "c"].map((name) => aNode(name)) });
  expect(press()).toContain("> c");
});

test("a long list scrolls in natural order", () => {
  const nodes = Array.from({ length: 30 }, (_, index) => aNode(`n${30 - index}`));
  const { press } = start({ session: new FakeSession({ nodes }) });
  expect(press("5 page-down page-down")).toContain("> n13 ");
  expect(press("G j")).toContain("> n30 ");
  expect(press("g k")).toContain("> n1 ");
  expect(press("N N")).toContain("> n30 ");
});

test("a filter takes literal words and exclusions, and Esc clears it", () => {
  const { press } = start();
  expect(press("4 / W E q backspace enter")).toContain("/WE [1/2]");
  expect(press("/ ctrl-u ! r u n enter")).toMatch(/\[1\/1\].*> db\.2/s);
  expect(press("/ ctrl-u . * ( enter")).toContain("No rows match");
  expect(press("escape")).toContain("/6]");
});

test("sorting by usage shows the busiest task once its figures arrive", async () => {
  const { press, see } = start();
  press("4 C");
  expect(await see("75.0%")).toMatch(/CPU↓.*\n> web\.2/);
});

test.each([
  ["3 s 1 2 enter", '{"kind":"scale","serviceId":"servicedbid","replicas":12}'],
  ["3 r", '{"kind":"restart","serviceId":"servicedbid"}'],
  ["5 j r", '{"kind":"drain","nodeId":"nodebid"}'],
])("%s is applied only after its plan is shown and confirmed with y", async (keys, action) => {
  const { press, see, applied } = start();
  press(`${keys} y`);
  await see("local data");
  press(`enter n y ${keys}`);
  await see("local data");
  expect(applied()).toEqual([]);
  press("y y");
  await see("Applied");
  expect(applied()).toEqual([`apply ${action} v1`]);
});

test("the history rolls back to the selected revision", async () => {
  const { press, see, session } = start();
  press("h");
  await see("revision 4");
  press("u");
  expect(session.calls).toContain(
    'plan {"kind":"rollback","serviceId":"servicedbid","revision":4}',
  );
});

test("the plan of a canceled action is not shown for the next one", async () => {
  const { press, see, session } = start();
  press("3 r n");
  session.plan = () => new Promise(() => undefined);
  press("5 r");
  expect(await see("Memory")).toContain("Loading");
});

test("invalid input is refused with its cause", () => {
  const { press } = start();
  expect(press("s - 1 enter")).toContain("it is negative");
  expect(press(": x enter")).toContain('Unknown view "x"');
});

test.each(["3 s", "3 r", "4 s", "5 r"])(
  "read-only mode refuses %s, and shows no hint for it",
  (keys) => {
    const { press } = start({ isReadOnly: true });
    expect(press(keys)).toContain("Not available with --read-only");
    expect(press("k")).not.toMatch(/scale|restart|shell|drain/);
  },
);

test.each([
  ["viewer", false, []],
  ["deployer", false, ["3 s", "3 r"]],
  ["deployer", true, ["3 s", "3 r", "4 s"]],
  ["admin", false, ["3 s", "3 r", "4 s", "5 r"]],
  ["a future role", true, []],
])("%s with exec=%s is offered %j", (role, exec, offered) => {
  const user = { name: "ann", role, exec, stacks: [] };
  const isOffered = (keys: string) => !start({ user }).press(keys).includes("Not available to ann");
  expect(["3 s", "3 r", "4 s", "5 r"].filter(isOffered)).toEqual(offered);
});

function labeled(name: string, labels: Record<string, string>, ageSeconds = 0) {
  const spec = { ...aService(name).spec, annotations: { name, labels } };
  return aService(name, { spec, meta: { createdAt: secondsAgo(ageSeconds) } });
}

test.each([
  ["3 s", "Cannot scale web: it autoscales from 1 to 2 replicas"],
  ["3 u", "Cannot roll back web: it has no previous configuration"],
  ["3 p", "Cannot promote web: no canaries need promotion"],
  ["3 t", "Cannot run web: it is not a job"],
  ["4 s", "Cannot open a shell in web.1: it is not running"],
  ["5 u", "Cannot activate a: its availability is active"],
])("%s says why its action does not apply", (keys, message) => {
  const services = [labeled("web", { "swarmkit.ts.autoscale": "min=1,max=2,cpu=70" })];
  const session = new FakeSession({
    nodes: [aNode("a")],
    services,
    tasks: [aTask("web", 1, pending)],
  });
  expect(start({ session }).press(keys)).toContain(message);
});

test("a cron job's logs follow its latest run", () => {
  const run = (age: number) => labeled(`run${age}`, { "swarmkit.ts.run-of": "servicecronid" }, age);
  const services = [labeled("cron", { "swarmkit.ts.cron": "@daily" }), run(2), run(3)];
  const { press, session } = start({ session: new FakeSession({ services }) });
  expect(press("3")).toMatch(/cron +scheduled +–/);
  press("l");
  session.replace({ services: [...services, run(1)] });
  press();
  expect(session.calls.filter((call) => call.includes("logs"))).toEqual([
    "logs servicerun2id",
    "close logs",
    "logs servicerun1id",
  ]);
});

test("logs follow, pause while scrolled, and keep a limited number of lines", async () => {
  const { press, session } = start();
  const emit = (from: number, length: number) =>
    session.logs?.onData(Array.from({ length }, (_, index) => aLine(from + index)));
  press("l");
  await emit(10, 10);
  await emit(0, 10);
  expect(press()).toContain("line 19.");
  expect(press("k")).toContain("paused at 13/20");
  await emit(20, 10);
  expect(press("? escape")).toMatch(/─\n db\.1 \| line 12\./);
  expect(press("f")).toContain("line 29.");
  expect(press("/ 7 enter").match(/line \d+/g)).toEqual(["line 7", "line 17", "line 27"]);
  expect(press()).toContain("3 of 30 loaded lines match");
  await emit(30, logLinesMax);
  expect(press("escape g")).toContain(`paused at 1/${logLinesMax}`);
  press("escape");
  expect(session.calls.filter((call) => call.includes("logs"))).toEqual([
    "logs servicedbid",
    "close logs",
  ]);
});

test("rows stay while usage is unavailable or the connection is lost", async () => {
  const { press, see, session } = start({ session: new FakeSession(swarm) });
  press("3");
  await see("No usage: the manager is too old");
  session.store.setConnection({ state: "reconnecting", message: "no leader" });
  session.flush();
  expect(press()).toMatch(/Out of date, reconnecting: no leader.*> db/s);
});

test("every screen fits the terminal and has no control characters, for any keys and text", async () => {
  const keys = [..."12345jkGlwtadsry/:?<>NI語", "enter", "enter", "escape", "page-up", "ctrl-r"];
  const unit = fc.constantFrom(
    "a",
    " ",
    "語",
    "👩‍👩‍👧",
    "e\u0301",
    "\u001b[2J",
    "\u001b]0;x\u0007",
    "\u009b",
    "\n",
    "\u202e",
  );
  const scene = fc.record({
    columns: fc.integer({ min: 1, max: 130 }),
    rows: fc.integer({ min: 1, max: 30 }),
    name: fc.string({ unit, maxLength: 40, size: "max" }),
    presses: fc.array(fc.constantFrom(...keys), { minLength: 15 }),
  });
  const property = fc.property(scene, async ({ columns, rows, name, presses }) => {
    const tasks = [aTask(name, 1, { status: { state: "FAILED", err: name } })];
    const session = new FakeSession({ nodes: [aNode(name)], services: [aService(name)], tasks });
    const { press, stop } = start({ session, columns, rows });
    for (const key of presses) {
      await session.logs?.onData([aLine(1, name)]);
      const lines = press(key).split("\n");
      expect(lines).toHaveLength(rows);
      expect(
        lines.filter((line) => stringWidth(line) > columns || /[\p{Cc}\u202e]/u.test(line)),
      ).toEqual([]);
    }
    stop();
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test("a pod lists its containers with their usage, and opens the log of one", async () => {
  const main = { ...mainRole, name: "web", spec: getCodec("TaskSpec").create({ container: {} }) };
  const spec = joinMembers([main, { ...main, name: "nginx", kind: "SIDECAR" }]);
  const session = new FakeSession({ ...swarm, tasks: [aTask("web", 1, { spec })] });
  const containers = [{ name: "nginx", latest: { cpuCores: 0.25 } }];
  const usage = getCodec("GetUsageResponse").create({
    tasks: [{ taskId: "taskweb1", containers }],
  });
  session.answers = { usage: ({ withTasks }) => (withTasks ? usage : { ...usage, tasks: [] }) };
  const { press, see } = start({ session });
  press("4 c");
  expect(await see("25.0%")).toMatch(/web +main container.*\n.*nginx +sidecar +25\.0%/);
  expect(press("j l")).toContain("logs(web.1/nginx)");
});
