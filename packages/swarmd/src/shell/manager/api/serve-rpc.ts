// Authorizes a call and runs its handler on this manager. Every call passes through here, whatever its protocol.
import { rpcs } from "@swarmkit/proto";
import type { ApplyChangesRequest, Message } from "@swarmkit/proto/types";
import { transactionChangesMax } from "@swarmkit/spec/deployments";
import type { Action } from "../../../core/access/action.ts";
import { decide, type Target } from "../../../core/access/decide.ts";
import { applyRightsLimit } from "../../../core/access/project-rules.ts";
import { withAccessRules } from "../../../core/access/with-access-rules.ts";
import type { NamingFields } from "../../../core/audit/describe-request.ts";
import type { RequestContext } from "../../../core/control/context.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { type AuditedPart, withAudit } from "../audit/audit-rpc.ts";
import type { Apis } from "./apis.ts";
import type { Call } from "./call.ts";
import { gzip } from "./gzip.ts";
import { type AnyRow, runRow, toAction } from "./rpc.ts";
import { rpcTable, type TableRpc } from "./rpc-table.ts";

/** Returns a response, a promise of one, or a stream. Throws or rejects with a `RefusalError`. */
export type ServeRpc = (
  apis: Apis,
  input: unknown,
  call: Call,
  send: (message: unknown) => void,
) => unknown;

export function toTarget(request: unknown, view: () => ReadView): Target {
  return { request, view, gzip };
}

/** The `ManagerApi` that accepts the call of a read-only client redacts it, because the leader may be too old to. */
export function bindRpc(name: TableRpc): ServeRpc {
  const row: AnyRow = rpcTable[name];
  const action = toAction(name, row);
  const restricted = restrict(name, row, action);
  const serve: ServeRpc = (apis, input, given, send) => {
    const call = row.verb === "identify" ? given : withRightsLimit(given, input as Message);
    const { principal } = call.caller;
    const { isEmpty } = unwrap(decide(principal, action));
    return runRow(
      principal.kind === "user" && !isEmpty ? restricted : row,
      apis,
      input,
      call,
      send,
    );
  };
  return withAudit(action, serve, name === "ApplyChanges" ? listAuditedChanges : undefined);
}

function withRightsLimit(call: Call, request: Message): Call {
  const principal = applyRightsLimit(call.caller.principal, request);
  if (principal === call.caller.principal) return call;
  return { ...call, caller: { ...call.caller, principal } };
}

/** The log lists a change in the same way whether or not it is part of a transaction, whose intent it shares. */
function listAuditedChanges({
  changes,
  $unknown = [],
}: ApplyChangesRequest): readonly AuditedPart[] {
  return changes
    .slice(0, transactionChangesMax)
    .flatMap(({ createdId: _id, $unknown: _fields, ...requests }) => Object.entries(requests))
    .flatMap(([field, request]) => {
      const name = field.replace(/^./, (letter) => letter.toUpperCase()) as TableRpc;
      return request
        ? {
            action: toAction(name, rpcTable[name]),
            request: { ...request, $unknown } as NamingFields,
          }
        : [];
    });
}

/** Returns the row for a user whose rights depend on the request. A write is decided in its own transaction. */
function restrict(name: TableRpc, row: AnyRow, action: Action): AnyRow {
  const method = rpcs[name];
  if (row.kind !== "shell") {
    const handle = row.run as (
      request: never,
      store: ReadView,
      context: RequestContext,
    ) => Outcome<object>;
    return { ...row, run: withAccessRules(action, method, handle, gzip) };
  }
  return {
    ...row,
    handle: (apis, request, call, send) => {
      const redaction = unwrap(decide(call.caller.principal, action, toTarget(request, apis.view)));
      const show = (response: unknown): unknown =>
        redaction.response(method.response, response, request);
      const result = row.handle(apis, redaction.request(method.request, request), call, send);
      return method.serverStreaming
        ? showEach(result as AsyncIterable<unknown>, show)
        : Promise.resolve(result).then(show);
    },
  };
}

async function* showEach(
  messages: AsyncIterable<unknown>,
  show: (message: unknown) => unknown,
): AsyncGenerator<unknown, void, undefined> {
  for await (const message of messages) {
    const shown = show(message);
    if (shown !== undefined) yield shown;
  }
}
