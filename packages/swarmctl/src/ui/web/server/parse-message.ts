// Validates what the page sends. The session trusts its argument types, so nothing reaches it unchecked.
import { actionTable } from "../../../view-model/actions.ts";
import {
  count,
  integer,
  isRecord,
  matching,
  object,
  objectId,
  optional,
  text,
  union,
} from "../../../view-model/checks.ts";
import { queryTable } from "../../../view-model/queries.ts";
import type { Call, PageMessage } from "../protocol/messages.ts";

const tailLinesMax = 10_000;
/** A terminal's size has 16 bits. */
const terminalCellsMax = 0xffff;

const container = optional(objectId);
const logSource = { kind: matching(/^(?:service|task|stack)$/), id: objectId, container };
const tail = integer(0, tailLinesMax);
const time = optional(integer(0, Number.MAX_SAFE_INTEGER));
const size = { columns: integer(1, terminalCellsMax), rows: integer(1, terminalCellsMax) };

const action = union(
  "kind",
  Object.fromEntries(Object.entries(actionTable).map(([kind, { fields }]) => [kind, fields])),
);

const query = union(
  "name",
  Object.fromEntries(
    Object.entries(queryTable).map(([name, { fields }]) => [
      name,
      { method: matching(/^query$/), request: object(fields) },
    ]),
  ),
);

const otherCall = union<Exclude<Call["method"], "query">>("method", {
  subscribe: {},
  plan: { action },
  apply: { action, basis: text },
  logs: { request: object({ ...logSource, tail }) },
  search: {
    request: object({ ...logSource, text, since: time, until: time, tail: optional(tail) }),
  },
  console: { request: object({ taskId: objectId, container, ...size }) },
});

const message = union<PageMessage["type"]>("type", {
  ping: {},
  hello: { key: text },
  call: { id: count, call: isRecord },
  ack: { id: count },
  cancel: { id: count },
  input: { id: count, base64: matching(/^[A-Za-z0-9+/]*={0,2}$/) },
  resize: { id: count, size: object(size) },
});

/** Arguments can come from the address bar or a form, so an invalid call fails without closing the connection. */
export type ParsedMessage = PageMessage | { readonly type: "invalid-call"; readonly id: number };

/** Returns undefined if the text is not a message of the protocol. */
export function parseMessage(json: string): ParsedMessage | undefined {
  let value: PageMessage;
  try {
    value = JSON.parse(json);
  } catch {
    return undefined;
  }
  if (!message(value)) return undefined;
  if (value.type !== "call" || query(value.call) || otherCall(value.call)) return value;
  return { type: "invalid-call", id: value.id };
}
