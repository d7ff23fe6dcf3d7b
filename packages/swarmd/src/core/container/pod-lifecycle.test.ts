import { mainRole } from "@swarmkit/spec/pods";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  describeFailure,
  findFinalExit,
  hasCompletedEarly,
  hasLostNetwork,
  planStart,
} from "./pod-lifecycle.ts";

const member = (name, kind, more = {}) => ({ ...mainRole, name, kind, ...more });
const [main, side] = [member("main", "MAIN"), member("side", "SIDECAR")];
const state = (member, exit, startedAt = 0) => ({ member, exit, startedAt, isHealthy: true });

test("waits for health before a start only where a sidecar asks for it", () => {
  const plan = planStart([
    main,
    member("once", "PRE_START", { parent: "main", runsOnce: true }),
    member("init", "PRE_START", { parent: "main" }),
    member("post", "POST_START", { parent: "main" }),
    side,
    member("setup", "SIDECAR", { afterHealthy: ["main"], completion: "AWAITED" }),
  ]);
  expect(plan.map(({ type, member }) => `${type} ${member.name}`).join(", ")).toBe(
    "start init, await-exit init, start main, exec post, start side, await-health main, start setup, " +
      "await-exit setup, await-health main, await-health side, await-health setup",
  );
});

test("stopping the other containers never changes a task's result", async () => {
  const members = [main, side, member("other", "SIDECAR")];
  const codes = fc.array(fc.constantFrom(0, 1, 143), { minLength: 3, maxLength: 3 });
  const property = fc.property(
    fc.shuffledSubarray(members, { minLength: 1 }),
    codes,
    (order, code) => {
      const states = members.map((one) => {
        const at = order.indexOf(one);
        return state(one, at < 0 ? undefined : { at, exitCode: code[at] });
      });
      expect(findFinalExit(states).member).toBe(order[0]);
      expect(hasCompletedEarly(states, true)).toBe(order[0] === main && code[0] === 0);
      expect(hasCompletedEarly(states, false)).toBe(false);
    },
  );
  await fc.assert(property, { seed: 66 });
});

test("notices a main container that was restarted after its sidecars started", () => {
  const at = (ms) => [state(main, undefined, ms), state(side, undefined, 5)];
  expect([4, 5, 6].map((ms) => hasLostNetwork(at(ms)))).toEqual([false, false, true]);
});

test("quotes a bounded number of whole lines", async () => {
  const property = fc.property(
    fc.array(fc.nat(3000), { minLength: 1, maxLength: 30 }),
    (lengths) => {
      const output = lengths.map((length) => `<${"x".repeat(length)}>\n`).join("");
      const [, quoted] = describeFailure(side, "exited (1)", output).split("with output: ");
      expect(quoted.length).toBeLessThanOrEqual(2000);
      expect(quoted).toMatch(/^(?:(?:<x*>|\(long line omitted\))\n?){1,10}$/);
    },
  );
  await fc.assert(property, { seed: 66 });
});
