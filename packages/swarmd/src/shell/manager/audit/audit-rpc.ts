// Records the outcome of an RPC in the audit log.
import type {
  CommitImageResponse,
  Finding,
  LoginRequest,
  LoginResponse,
} from "@swarmkit/proto/types";
import type { Action } from "../../../core/access/action.ts";
import {
  describeRequest,
  findAuditType,
  isBookkeeping,
  listAccepted,
  type NamingFields,
} from "../../../core/audit/describe-request.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { Apis } from "../api/apis.ts";
import type { Call } from "../api/call.ts";

/** Returns a response, a promise of one, or a stream. */
type Serve<Send> = (apis: Apis, input: unknown, call: Call, send: Send) => unknown;

export interface AuditedPart {
  readonly action: Action;
  readonly request: NamingFields;
}

type Finish = (code: string, response?: unknown, error?: unknown) => void;

/** A client that a rule refuses in one of these never sends the change itself. */
const preflights: ReadonlySet<string> = new Set([
  "CheckChanges",
  "CheckVariables",
  "PlanChanges",
  "LeaseCopy",
]);

/** Returns a function that serves the RPC in the same way, and audits it, or else each of its parts. */
export function withAudit<Send>(
  action: Action,
  serve: Serve<Send>,
  listParts?: (input: never) => readonly AuditedPart[],
): Serve<Send> {
  const isListed = findAuditType(action) !== undefined || preflights.has(action.name);
  return (apis, input, call, send) => {
    const { kind } = call.caller.principal;
    const mayBeAudited = isListed || listParts || (kind !== "local" && kind !== "node");
    // The request that adds the first user enables the log, and is its first entry.
    if (!mayBeAudited || !(apis.audit.isEnabled || action.resource === "user"))
      return serve(apis, input, call, send);
    const parts = listParts?.(input as never) ?? [];
    const entries = (parts.length > 0 ? parts : [{ action, request: input as NamingFields }]).map(
      (part) => begin(apis, part.action, part.request, call),
    );
    const finish: Finish = (...outcome) => {
      for (const finishEntry of entries) finishEntry(...outcome);
    };
    try {
      const result = serve(apis, input, call, send);
      if (result instanceof Promise) {
        result.then(
          (response) => finish("ok", response),
          (error) => finish(codeOf(error), undefined, error),
        );
      } else if (isStream(result)) return isListed ? finishAfter(result, finish) : result;
      else finish("ok", result);
      return result;
    } catch (error) {
      finish(codeOf(error), undefined, error);
      throw error;
    }
  };
}

function begin({ audit }: Apis, action: Action, request: NamingFields, { caller }: Call): Finish {
  const before = audit.view();
  return (code, response, error) => {
    const isPreflight = preflights.has(action.name);
    const refused = listRefused(isPreflight ? response : undefined, error);
    const result = code === "ok" && refused.length > 0 ? "failed-precondition" : code;
    const listedAs = isPreflight && refused.length > 0 ? "change" : findAuditType(action);
    const type = result === "permission-denied" && listedAs !== "login" ? "refusal" : listedAs;
    // Another manager gets the request again, and records it.
    if (type === undefined || result === "not-leader") return;
    // The client repeats this request with the proofs, and only that changes anything.
    if ((response as Partial<CommitImageResponse> | undefined)?.needsProofs === true) return;
    if (type === "login") {
      const { code, idToken, linkToken } = request as LoginRequest;
      const user = (response as LoginResponse | undefined)?.user?.name;
      if (code || idToken || linkToken)
        audit.record(caller, {
          type,
          request: action.name,
          result,
          user,
          kind: code || idToken ? "id-token" : "link",
        });
    } else if (action.resource === "join-token") {
      // Only the response has the ID of a new token, and a request may have a pasted token in place of an ID.
      const name = (response as { readonly id: string } | undefined)?.id;
      audit.record(caller, { type, request: action.name, result, kind: action.resource, name });
    } else if (type === "refusal" || !isBookkeeping(action, request, before)) {
      const after = result === "ok" ? audit.view() : undefined;
      const {
        fields: changed = [],
        kind,
        name,
        stack,
      } = describeRequest(action, request, before, after);
      const fields = [...refused, ...listAccepted(request, response ?? {}), ...changed];
      audit.record(caller, { type, request: action.name, result, kind, name, stack, fields });
    }
  };
}

function listRefused(preflight: unknown, error: unknown): readonly string[] {
  if (error instanceof RefusalError && error.finding) return [`refused:${error.finding.code}`];
  const { findings = [] } = (preflight ?? {}) as { readonly findings?: readonly Finding[] };
  const errors = findings.filter(({ severity }) => severity === "error");
  return [...new Set(errors.map(({ code }) => `refused:${code}`))];
}

async function* finishAfter(
  messages: AsyncIterable<unknown>,
  finish: Finish,
): AsyncGenerator<unknown, void, undefined> {
  // A client that stops reading has still received a part.
  let result = "ok";
  let last: unknown;
  try {
    for await (last of messages) yield last;
  } catch (error) {
    result = codeOf(error);
    throw error;
  } finally {
    finish(result, last);
  }
}

function isStream(result: unknown): result is AsyncIterable<unknown> {
  return typeof result === "object" && result !== null && Symbol.asyncIterator in result;
}

/** An error's message may quote a value, so the log has only its code. */
function codeOf(error: unknown): string {
  return error instanceof RefusalError ? error.code : "internal";
}
