// A new RPC appears in the transcript, where its wording is reviewed.
import { expect, test } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import {
  foldAuditEntries,
  toAuditSentence,
} from "../../packages/swarmctl/src/format/audit-sentence.ts";
import { findAuditType } from "../../packages/swarmd/src/core/audit/describe-request.ts";
import { toAction } from "../../packages/swarmd/src/shell/manager/api/rpc.ts";
import { rpcTable, type TableRpc } from "../../packages/swarmd/src/shell/manager/api/rpc-table.ts";

const say = (parts: object): string =>
  toAuditSentence(getCodec("AuditEntry").create({ user: "alice", result: "ok", ...parts }));

test("every RPC that a user can call reads as a sentence", async () => {
  const lines = (Object.keys(rpcTable) as TableRpc[]).flatMap((request) => {
    const row = rpcTable[request];
    if (row.verb === "participate") return [];
    const type = findAuditType(toAction(request, row)) ?? "refusal";
    const result = type === "refusal" ? "permission-denied" : "ok";
    const name = request.startsWith("List") ? "" : "NAME";
    return `${request.padEnd(24)}${say({ request, type, result, name })}\n`;
  });
  await expect(lines.join("")).toMatchFileSnapshot("testdata/audit-sentences.txt");
});

test.each([
  [
    { request: "RestoreService", name: "$&", result: "aborted" },
    "alice failed to roll back service $&",
  ],
  [{ request: "UpdateVariables", stack: "shop" }, "alice changed the variables of stack shop"],
  [{ request: "CreateLoginLink" }, "alice created a login link"],
  [
    { request: "POST /swarm/leave", kind: "node", name: "a" },
    "alice sent POST /swarm/leave for node a",
  ],
  [
    { request: "Login", user: "", type: "refusal", result: "unknown-key" },
    "An unknown client was not allowed to log in",
  ],
])("%j", (parts, sentence) => {
  expect(say(parts)).toBe(sentence);
});

test("the polling of a revoked key is one entry, and a later attempt another", () => {
  const refused = { user: "eve", type: "refusal", result: "revoked-key", count: 2 };
  const entries = Object.entries({ WhoAmI: 0, ListNodes: 1000, Watch: 600_000 }).map(
    ([request, timeMs]) => getCodec("AuditEntry").create({ ...refused, request, timeMs }),
  );
  expect(foldAuditEntries(entries).map(({ count }) => count)).toEqual([4, 2]);
});
