import { adviseWayBack, type Problem } from "@swarmkit/spec/problems";
import { actionKinds, advise, formatAction, type Action as Remedy } from "@swarmkit/spec/text";
import { expect, test } from "vitest";
import { actionTable } from "../actions.ts";
import { text as isText, object } from "../checks.ts";
import { ViewMirror } from "../mirror.ts";
import type { Access } from "../rights.ts";
import type { ViewUpdate } from "../summaries.ts";
import { toOffer } from "./offers.ts";
import { classify, isOpen, reword } from "./reword.ts";
import { withWayBack } from "./way-back.ts";

const rows = (...pairs: (readonly [string, string])[]) => ({
  set: pairs.map(([id, name]) => ({ id, name })),
  removed: [],
});
const mirror = new ViewMirror();
mirror.apply({
  kind: "snapshot",
  connection: { state: "live", message: "" },
  stacks: rows(["shop", "shop"]),
  services: rows(["s1", "web"]),
  nodes: rows(["n1", "host"], ["n2", "twin"], ["n3", "twin"]),
  tasks: rows(["t1", "web.1"]),
} as unknown as ViewUpdate);

const admin: Access = { isReadOnly: false };
const withRole = (role: string): Access => ({
  isReadOnly: false,
  user: { name: "ada", role, stacks: [], exec: false },
});

function show(text: string, action?: Remedy, access = admin): string {
  return reword(text, action, { access, mirror })
    .map((part) => {
      if (part.kind === "link") return `[${part.text}](${part.path})`;
      if (part.kind === "button") return `<${part.text}>`;
      return part.kind === "code" ? `\`${part.text}\`` : part.text;
    })
    .join("");
}

test.each([
  ["run 'swarmctl task logs t1' to see why", "open [the logs of web.1](tasks/t1/logs) to see why"],
  ["run 'swarmctl task logs t1' to see the logs", "open [the logs of web.1](tasks/t1/logs)"],
  ["fix the cause, then run the command again", "fix the cause, then try again"],
  ["see 'swarmctl task why web.2'", "see [the status of web](services/s1)"],
  ["'swarmctl backup status' shows it", "[the backup status](backups) shows it"],
  ["Run 'swarmctl service update --force web'.", "Use [Restart on web](services/s1)."],
  ["run 'swarmctl service scale web=0'", "use [Scale to 0 on web](services/s1)"],
  [
    "if so, run 'swarmctl stack rollback shop --to 3'; if not, deploy a fix",
    "if so, use [Roll back to revision 3 on shop](stacks/shop/history); if not, deploy a fix",
  ],
  ["run 'swarmctl service logs ../x?y'", "open [the logs of the service](services)"],
  ["run 'swarmctl node update --label-rm a n1'", "use [Change labels on host: remove a](nodes/n1)"],
  ["run 'swarmctl node activate twin'", "use [Activate on the node](nodes)"],
])("%s becomes a link", (text, expected) => {
  expect(show(text)).toBe(expected);
});

test.each([
  "swarmctl backup run --force web",
  "swarmctl stack rollback shop --accept-risk downgrade:web:/data",
  "swarmctl service update web --mount-add 'type=volume,target=/a b'",
  "swarmctl network doctor",
  "swarmctl from-a-later-release",
  "docker compose down",
])("the page cannot replace %s", (command) => {
  expect(show(`run '${command}' now`)).toBe(`run \`${command}\` now`);
});

test.each([
  "push it again with 'swarmctl stack deploy'",
  "run 'swarmctl service update --force web' to deploy the new version",
  "load the dump with 'swarmctl task exec'",
])("%s needs more than the page's button", (text) => {
  expect(show(text)).toBe(text.replaceAll("'", "`"));
});

test("only the command of the typed action becomes a button", () => {
  const { remedy, action } = advise(
    { kind: "rollback", name: "web" },
    (it) => `check it, then run ${it}; it said: run 'swarmctl stack rm shop'`,
  );
  expect(show(remedy, action)).toBe(
    "check it, then use <Roll back>; it said: use [Remove stack on shop](stacks/shop)",
  );
  expect(show(remedy)).not.toContain("<");
});

test("someone without the right is told who has it", () => {
  const { remedy, action } = advise({ kind: "rollback-stack", name: "shop" });
  expect(show(remedy, action, withRole("deployer"))).toBe("use <Roll back>");
  expect(show(remedy, action, withRole("viewer"))).toBe(
    "ask a deployer or an administrator to use Roll back",
  );
  expect(
    show("Move it with 'swarmctl service move web.1 a'.", undefined, withRole("deployer")),
  ).toBe("Move it with the command line. Ask an administrator to do this.");
  expect(
    show("ask an administrator to run 'swarmctl stack lend a'", action, withRole("viewer")),
  ).toBe("ask an administrator to run `swarmctl stack lend a`");
});

test("a read-only page keeps the commands that change something", () => {
  const { remedy, action } = advise({ kind: "restart", name: "web" });
  expect(show(remedy, action, { isReadOnly: true })).toBe(`run \`${formatAction(action)}\``);
});

test.each(actionKinds)("the offer for %s is a valid action, or agrees with its place", (kind) => {
  const name = ["activate", "prune"].includes(kind) ? "host" : "web";
  const node = ["choose-copy", "move", "revert-copy"].includes(kind) ? "host" : "";
  const remedy = { kind, name, node } as Remedy;
  const offer = toOffer(remedy, mirror);
  const found = classify(formatAction(remedy).split(" ").slice(1));
  expect(found).toBeDefined();
  if (typeof offer === "string") expect(found?.place ? "link" : "terminal").toBe(offer);
  else expect(object({ ...actionTable[offer.kind].fields, kind: isText })(offer)).toBe(true);
});

test.each([
  ["web", { kind: "rollback", name: "web" }, true],
  ["shop_web", { kind: "rollback-stack", name: "shop", revision: 3 }, true],
  ["shop_web", { kind: "rollback", name: "web" }, false],
  ["blog_web", { kind: "rollback-stack", name: "shop" }, false],
] as const)(
  "a doubtful rollback is a button only on its own problem: %s, %j",
  (name, action, is) => {
    for (const risk of [undefined, "downgrade:web:/data"]) {
      const reasons = [{ why: "", ...adviseWayBack({ action, data: ["./data"], risk }) }];
      const [reason] = withWayBack({ name, reasons } as unknown as Problem).reasons;
      expect(reason?.action).toEqual(is ? action : undefined);
      const text = show(reason?.remedy ?? "", reason?.action);
      expect(/can still read .*: if so, use <Roll back>; if not/.test(text)).toBe(is);
    }
  },
);

test.each([
  ["services/s1", "s1", true],
  ["services/s1", "web", true],
  ["services/s1/logs", "s1", false],
  ["services/s1", "", false],
  ["services", "s1", false],
])("a link to %s on the screen of service '%s' does nothing: %s", (path, id, is) => {
  expect(isOpen(path, { section: "services", id, tab: "" }, mirror)).toBe(is);
});

test("a valid time is a part of its own, which the page shows in the reader's time zone", () => {
  const text = "the data of 2027-01-10T14:04:21Z, not of 2027-13-10T14:04:21Z";
  const parts = reword(text, undefined, { access: admin, mirror });
  expect(parts.filter(({ kind }) => kind === "time")).toEqual([
    { kind: "time", text: "2027-01-10T14:04:21Z" },
  ]);
  expect(show(text)).toBe(text);
});
