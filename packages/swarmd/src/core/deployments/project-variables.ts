// The handlers that change a stack's stored variables.

import type {
  CheckVariablesRequest,
  CheckVariablesResponse,
  Message,
  ProjectVariable,
  UpdateVariablesRequest,
  UpdateVariablesResponse,
} from "@swarmkit/proto/types";
import { encodeBase64 } from "@swarmkit/spec";
import {
  type ProposedVariable,
  type ReviewFinding,
  readIntent,
  reviewChanges,
  toIntent,
  withFindings,
} from "@swarmkit/spec/admission";
import { secretHistoriesName } from "@swarmkit/spec/deployments";
import { encodeUtf8 } from "@swarmkit/spec/template";
import type { RequestContext } from "../control/context.ts";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, type Refusal, refuse, refuseWith, succeed } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";
import { removeInternalSecret } from "../records/internal-secrets.ts";
import {
  putProject,
  readProject,
  type Stamp,
  type StoredProject,
  type StoredVariable,
} from "../releases/projects.ts";
import { replacedValuesMax } from "../releases/replaced-secrets.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { type Hash, stampOf } from "./project-files.ts";

/** Including the removed ones. */
const variablesMax = 2000;
const removalsMax = 200;
/** As stored, with their writers and digests. Every change rewrites them all. */
const variablesBytesMax = 512 * 1024;
const namePattern = /^[^=\p{Cc}]{1,255}$/u;
const filePattern = /^\P{Cc}{0,1024}$/u;
const saltBytes = 16;
/** In hexadecimal digits. A digest only has to differ from those of one variable's other values. */
const digestLength = 12;

interface Update {
  readonly project: StoredProject;
  readonly proposed: readonly ProposedVariable[];
}

export function checkVariables(
  request: CheckVariablesRequest,
  view: ReadView,
  context: RequestContext,
  hash: Hash,
): Outcome<CheckVariablesResponse> {
  const changes = { ...request, isDeployment: true, isUndo: false, ifUnchanged: false };
  const update = planUpdate(readProject(view, request.stack), changes, context, hash);
  return update.ok ? succeed({ findings: review(view, update.value.proposed, request) }) : update;
}

export function updateVariables(
  request: UpdateVariablesRequest,
  tx: WriteTransaction,
  context: RequestContext,
  hash: Hash,
): Outcome<UpdateVariablesResponse> {
  const { isDeployment, removesAll, stack } = request;
  const stored = readProject(tx, stack);
  // A deployer's removals must stay on record, for whoever deploys the stack next.
  const forgets = removesAll && stampOf(context, stack).limit === undefined;
  const base = forgets ? { ...stored, variables: [] } : stored;
  const removals = (removesAll ? base.variables : []).map((it) => ({ ...it, isRemoved: true }));
  const variables = [...removals, ...request.variables];
  const update = planUpdate(base, { ...request, variables }, context, hash);
  if (!update.ok) return update;
  const { project, proposed } = update.value;
  const findings = isDeployment ? review(tx, proposed, request) : [];
  const error = findings.find(({ severity }) => severity === "error");
  if (error !== undefined) return refuseWith(error.status, error);
  if (forgets) removeInternalSecret(tx, secretHistoriesName(stack));
  if (!isEqual(project.variables, stored.variables)) putProject(tx, stack, project);
  return succeed(withFindings({}, findings));
}

/** No dry run stands in for this review, because a variable can change between the two. */
function review(
  view: ReadView,
  variables: readonly ProposedVariable[],
  request: Message,
): readonly ReviewFinding[] {
  const intent = toIntent({ acceptedRisks: readIntent(request)?.acceptedRisks ?? [] });
  return reviewChanges(view, [], { intent, variables });
}

function planUpdate(
  old: StoredProject,
  request: Omit<UpdateVariablesRequest, "removesAll">,
  context: RequestContext,
  hash: Hash,
): Outcome<Update> {
  const { ifUnchanged, isDeployment, isUndo, stack, variables: changes } = request;
  const invalid = checkChanges(stack, changes);
  if (invalid !== undefined) return invalid;
  const salt = old.salt || encodeBase64(context.randomBytes(saltBytes));
  const stamp = stampOf(context, stack);
  const keyOf = ({ file, name }: ProjectVariable | StoredVariable): string => `${name}=${file}`;
  const all = new Map(old.variables.map((variable) => [keyOf(variable), variable]));
  const proposed: ProposedVariable[] = [];
  for (const change of changes) {
    const { isRemoved, name, value } = change;
    const before = all.get(keyOf(change));
    const digest = (text: string): string => hash(`${salt}${name}=${text}`).slice(-digestLength);
    if (ifUnchanged && !isEqual(before && toTimestamp(before.at), change.updatedAt))
      return refuse("aborted", `another client has changed the variable ${name} of stack ${stack}`);
    if (isUndo) {
      const restored = before?.author === stamp.author ? undo(before, change, digest) : before;
      if (restored === undefined) all.delete(keyOf(change));
      else all.set(keyOf(change), restored);
      continue;
    }
    if (isRemoved && before === undefined)
      return refuse("not-found", `stack ${stack} has no stored variable ${name}`);
    const after = applyChange(before, change, stamp, digest);
    const earlier = isDeployment ? toEarlier(before, digest) : undefined;
    if (after !== before) all.set(keyOf(change), { ...after, earlier });
    if (before === undefined || isRemoved || before.value === value) continue;
    const wasReplaced = before.replaced.includes(digest(value));
    const { author, isRemoved: wasRemoved } = before;
    proposed.push({ stack, name, author, isCleared: value === "", wasRemoved, wasReplaced });
  }
  const variables = withoutOldRemovals([...all.values()]);
  const bytes = encodeUtf8(JSON.stringify(variables)).length;
  if (variables.length > variablesMax || bytes > variablesBytesMax) return refuseSize(stack);
  return succeed({ project: { ...old, salt, variables }, proposed });
}

/** Repeating a value vouches for it if the writer is an administrator, and otherwise changes nothing. */
function applyChange(
  before: StoredVariable | undefined,
  { file, isRemoved, name, value: given }: ProjectVariable,
  stamp: Stamp,
  digest: Hash,
): StoredVariable {
  const value = isRemoved ? "" : given;
  const isSame = before?.value === value && before.isRemoved === isRemoved;
  if (isSame && (before.limit === undefined || stamp.limit !== undefined)) return before;
  const earlier = [...(before?.replaced ?? []), ...(before?.value ? [digest(before.value)] : [])];
  const current = digest(value);
  const replaced = earlier.filter((it) => it !== current).slice(-replacedValuesMax);
  // Clients tell by the time whether a variable has changed since they read it.
  const at = Math.max(stamp.at, (before?.at ?? 0) + 1);
  return { ...before, name, file, value, isRemoved, replaced, ...stamp, at };
}

function toEarlier(before: StoredVariable | undefined, digest: Hash): StoredVariable["earlier"] {
  if (before === undefined) return "none";
  const { at, author, isRemoved, limit, replaced, value } = before;
  return { at, author, limit, isRemoved, replaced, digest: digest(value) };
}

/** Returns undefined if the deployment has created the variable. */
function undo(
  current: StoredVariable,
  { isRemoved, value }: ProjectVariable,
  digest: Hash,
): StoredVariable | undefined {
  const { earlier } = current;
  if (earlier === "none") return isRemoved ? undefined : current;
  if (earlier?.digest !== digest(value)) return current;
  const { digest: _, ...restored } = earlier;
  return { ...current, ...restored, limit: earlier.limit, value, earlier: undefined };
}

/** Makes room by forgetting an administrator's removals, which limit nobody. */
function withoutOldRemovals(variables: readonly StoredVariable[]): readonly StoredVariable[] {
  const spare = variables.filter(({ isRemoved, limit }) => isRemoved && limit === undefined);
  const oldest = new Set(spare.sort((left, right) => right.at - left.at).slice(removalsMax));
  return variables.filter((variable) => !oldest.has(variable));
}

function checkChanges(stack: string, changes: readonly ProjectVariable[]): Refusal | undefined {
  if (!namePattern.test(stack)) return refuse("invalid-argument", "the stack's name is invalid");
  if (changes.length > variablesMax) return refuseSize(stack);
  // A line without its name may be a value, so the message quotes nothing.
  if (changes.every(({ file, name }) => namePattern.test(name) && filePattern.test(file)))
    return undefined;
  return refuse(
    "invalid-argument",
    "a variable's name or file is empty, too long or has a control character",
  );
}

function refuseSize(stack: string): Refusal {
  return refuse(
    "invalid-argument",
    `stack ${stack} can store at most ${variablesMax} variables and ${variablesBytesMax / 1024} KiB; use secrets or configs from files for large values, or remove variables with 'swarmctl stack env rm'`,
  );
}
