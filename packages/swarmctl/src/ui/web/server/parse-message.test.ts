import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Call, PageMessage } from "../protocol/messages.ts";
import { parseMessage } from "./parse-message.ts";

const calls: readonly Call[] = [
  { method: "subscribe" },
  { method: "query", name: "usage", request: { nodeIds: ["a"], withNodes: true, stepSeconds: 5 } },
  { method: "query", name: "describe", request: { kind: "node", id: "a" } },
  { method: "plan", action: { kind: "rollback", serviceId: "a", revision: 2 } },
  { method: "apply", action: { kind: "scale", serviceId: "a", replicas: 0 }, basis: "1" },
  { method: "logs", request: { kind: "task", id: "a", tail: 10 } },
  { method: "console", request: { taskId: "a", columns: 80, rows: 24 } },
];
const messages: readonly PageMessage[] = [
  { type: "hello", key: "k" },
  { type: "ack", id: 1 },
  { type: "input", id: 1, base64: "YQ==" },
  { type: "resize", id: 1, size: { columns: 1, rows: 1 } },
  ...calls.map((call) => ({ type: "call", id: 1, call }) as const),
];

test.each(messages)("accepts %j", (message) => {
  expect(parseMessage(JSON.stringify(message))).toEqual(message);
});

test.each([
  '{"method":"constructor"}',
  '{"method":"subscribe","__proto__":{}}',
  '{"method":"query","name":"toString","request":{}}',
  '{"method":"apply","name":"jobs","request":{}}',
  '{"method":"plan","action":{"kind":"scale","serviceId":"a","replicas":-1}}',
  '{"method":"plan","action":{"kind":"scale","serviceId":"a","replicas":1.5}}',
  '{"method":"plan","action":{"kind":"drain","nodeId":""}}',
  '{"method":"logs","request":{"kind":"task","id":"a","tail":1e9}}',
])("refuses the call %s", (call) => {
  expect(parseMessage(`{"type":"call","id":1,"call":${call}}`)).toEqual({
    type: "invalid-call",
    id: 1,
  });
});

test("refuses arbitrary text", async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json()), (text) => parseMessage(text) === undefined),
    { seed: 1, numRuns: 500 },
  );
});

test("refuses a message in which any value has another type", async () => {
  const property = fc.property(
    fc.constantFrom(...messages),
    fc.nat(10),
    fc.jsonValue({ maxDepth: 1 }),
    (message, position, other) => {
      let visited = 0;
      const text = JSON.stringify(message, (_key, value) =>
        visited++ === position && (typeof value !== typeof other || other === null) ? other : value,
      );
      fc.pre(text !== JSON.stringify(message));
      expect([undefined, "invalid-call"]).toContain(parseMessage(text)?.type);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});
