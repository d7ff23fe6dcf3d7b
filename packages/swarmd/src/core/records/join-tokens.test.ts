import { createHash } from "node:crypto";
import { findCluster } from "@swarmkit/spec/swarm-state";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aCluster } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { requestCertificate } from "../ca/certificates.ts";
import { formatJoinToken, parseJoinToken } from "../ca/join-token.ts";
import { JoinTokenReaper } from "../ca/join-token-reaper.ts";
import { nextJoinTokens } from "../control/cluster-update.ts";
import { issueJoinToken, listJoinTokens, revokeJoinToken } from "../control/expiring-tokens.ts";
import { joinTokensMax } from "./join-tokens.ts";

const hourMs = 3_600_000;

function createWorld() {
  let count = 0;
  const hash = (text) => createHash("sha256").update(text).digest("hex");
  const randomBytes = (length) => Buffer.from(hash(`${count++}`), "hex").subarray(0, length);
  // The wall clock is decades behind the core's clock.
  const context = {
    hash,
    randomBytes,
    wallNow: 0,
    ids: () => `node${count++}`,
    caller: { nodeId: "" },
    isEqualSecret: Object.is,
  };
  const reaper = new JoinTokenReaper(() => context.wallNow);
  const harness = new ComponentHarness([reaper]);
  const permanent = () => formatJoinToken(new Uint8Array(32), randomBytes(16));
  harness.create(
    "cluster",
    aCluster({ rootCa: { joinTokens: { worker: permanent(), manager: permanent() } } }),
  );
  harness.start();
  const call = (handler, request) => {
    const outcomes = [];
    harness.change((tx) => void outcomes.push(handler(request, tx, context)));
    return outcomes[0];
  };
  const create = (parts = {}) =>
    call(issueJoinToken, {
      role: "worker",
      ttl: { seconds: 3, nanos: 0 },
      uses: 1,
      labels: {},
      ...parts,
    });
  const list = () => listJoinTokens(harness.view, context).tokens;
  return { call, context, create, harness, list, reaper };
}

const step = fc.record({
  kind: fc.constantFrom("create", "join", "join", "join", "revoke", "rotate", "wait"),
  role: fc.constantFrom("worker", "manager"),
  age: fc.nat(2),
  number: fc.integer({ min: 1, max: 3 }),
});

test("a token admits a new key exactly while it is active, and a known key always", async () => {
  const property = fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), (steps) => {
    const { call, context, create, harness } = createWorld();
    const models = [];
    for (const { age, kind, number, role } of steps) {
      const model = models[age];
      if (kind === "create" || model === undefined) {
        const spec = { role, uses: number, labels: { at: `${models.length}` } };
        models.unshift({ ...spec, ...create(spec).value, left: 3, causes: [], nodes: new Map() });
        expect(parseJoinToken(models[0].token)).toBeDefined();
      } else if (kind === "wait") {
        context.wallNow += 1000;
        for (const one of models) if (--one.left === 0) one.causes.push("expired");
      } else if (kind === "revoke") {
        call(revokeJoinToken, model);
        model.causes.push("revoked;");
      } else if (kind === "rotate") {
        const { id, rootCa } = findCluster(harness.view);
        const joinTokens = nextJoinTokens(
          rootCa.joinTokens,
          { [`${role}JoinToken`]: true },
          context.randomBytes,
        );
        harness.patch("cluster", id, { rootCa: { ...rootCa, joinTokens } });
        for (const one of models) if (one.role === role) one.causes.push("rotation");
      } else {
        const csr = Buffer.from(model.id + number);
        const joined = call(requestCertificate, {
          csr,
          token: model.token,
          role: "WORKER",
          availability: "ACTIVE",
        });
        if (model.nodes.has(number)) expect(joined.value.nodeId).toBe(model.nodes.get(number));
        else if (model.causes.length > 0)
          expect(joined.message).toMatch(new RegExp(model.causes.join("|")));
        else {
          const node = harness.get("node", joined.value.nodeId);
          expect([node.role.toLowerCase(), node.spec.annotations.labels]).toEqual([
            model.role,
            model.labels,
          ]);
          if (model.nodes.set(number, node.id).size === model.uses) model.causes.push("used");
        }
      }
    }
    expect(harness.view.find("node", { by: "all" })).toHaveLength(
      models.flatMap(({ nodes }) => [...nodes]).length,
    );
    const stored = JSON.stringify(harness.commits.map(({ events }) => events));
    for (const { token } of models) expect(stored).not.toContain(token.slice(-25));
  });
  await fc.assert(property);
});

test.each([
  { role: "constructor" },
  { uses: 0 },
  { ttl: undefined },
  { ttl: { seconds: 366 * 86_400, nanos: 0 } },
  { labels: { a: "x".repeat(1024) } },
])("invalid request %# is refused", (parts) => {
  expect(createWorld().create(parts).code).toBe("invalid-argument");
});

test("at the limit, a token replaces only one that is not active", () => {
  const { call, create, list } = createWorld();
  const tokens = Array.from({ length: joinTokensMax }, () => create().value);
  expect(create().code).toBe("resource-exhausted");
  call(revokeJoinToken, tokens[500]);
  expect(create().ok).toBe(true);
  expect(list().map(({ state }) => state)).toEqual(Array(joinTokensMax).fill("active"));
});

test("a token is deleted a day after it expires on the wall clock, and no timer remains", () => {
  const { context, create, harness, list, reaper } = createWorld();
  expect(reaper.nextDeadline()).toBeUndefined();
  create();
  context.wallNow = 24 * hourMs;
  harness.advance(48 * hourMs);
  expect(list()).toMatchObject([{ state: "expired" }]);
  context.wallNow += 3000;
  harness.advance(hourMs);
  expect([list(), reaper.nextDeadline()]).toEqual([[], undefined]);
});
