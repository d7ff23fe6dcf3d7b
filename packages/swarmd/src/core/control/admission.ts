// Puts a request through the admission rules, in the transaction that carries it out.

import type {
  ChangeIntent,
  CheckChangesRequest,
  Finding,
  Message,
  Network,
  PlannedChange,
  RefusedChange,
  Service,
} from "@swarmkit/proto/types";
import { checkServiceSpec } from "@swarmkit/spec";
import {
  type AdmissionFacts,
  type AdmittedChange,
  type AdmittedRpc,
  formatFinding,
  type ReviewFinding,
  readFindings,
  readIntent,
  reviewChanges,
  toAdmittedChange,
  toIntent,
  withFindings,
} from "@swarmkit/spec/admission";
import { type Outcome, type Refusal, refuseWith, succeed } from "../lib/outcome.ts";
import { recordAcceptedSplits } from "../local-data/accepted-splits.ts";
import { confirmCopies } from "../local-data/directories.ts";
import type { Principal } from "../model/principal.ts";
import { recordWarning } from "../records/warnings.ts";
import { recordReplacedSecrets } from "../releases/replaced-secrets.ts";
import { findReplacementObstacles } from "../scheduler/replacement-obstacles.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { RequestContext } from "./context.ts";

type Handler<Request, Context, Response> = (
  request: Request,
  tx: WriteTransaction,
  context: Context,
) => Outcome<Response>;

/** Returns a handler that refuses a request with an error, and adds any warnings to its response. */
export function admitted<
  Request extends Message,
  Response extends Message,
  Context extends object & Partial<Pick<RequestContext, "missingImages" | "principal">>,
>(name: AdmittedRpc, handle: Handler<Request, Context, Response>): typeof handle {
  return (request, tx, context) =>
    admit(toAdmittedChange(name, request), request, tx, context, () =>
      handle(request, tx, context),
    );
}

/** `request` has the client's intent. */
export function admit<Response extends Message>(
  change: AdmittedChange,
  request: Message,
  tx: WriteTransaction,
  context: Partial<
    Pick<
      RequestContext,
      | "closedRoutes"
      | "heldPorts"
      | "missingImages"
      | "now"
      | "pathAnswers"
      | "principal"
      | "silentNodeIds"
    >
  > & { readonly isReplacement?: boolean },
  handle: () => Outcome<Response>,
): Outcome<Response> {
  const invalid = checkSpec(change);
  if (invalid !== undefined) return invalid;
  const facts = {
    ...factsOf(request, context.principal),
    mayBeOvertaken: !context.isReplacement,
    closedRoutes: context.closedRoutes,
    heldPorts: context.heldPorts,
    missingImages: context.missingImages,
    nowMs: context.now,
    pathAnswers: context.pathAnswers,
    silentNodeIds: context.silentNodeIds,
  };
  // The Docker API's response to a node update has no body, so its own warnings must become events too.
  const relayed = change.updateNode ? readFindings(change.updateNode) : [];
  const judged = reviewChanges(tx, [change], facts);
  const findings = [...judged, ...relayed];
  const recordSecrets = followSecrets(tx, change);
  const outcome = refuseFirstError(judged) ?? handle();
  if (outcome.ok) recordSecrets();
  if (outcome.ok) confirmCopies(tx, change, request);
  if (outcome.ok) recordAcceptedSplits(tx, change, request);
  if (!outcome.ok || findings.length === 0) return outcome;
  if (facts.intent === undefined) announce(tx, findings, { ...request, ...outcome.value });
  return succeed(withFindings(outcome.value, findings));
}

/** Call it before the handler, and its result after the handler has succeeded. */
function followSecrets(
  tx: WriteTransaction,
  { createService, stageService, updateService }: AdmittedChange,
): () => void {
  const update =
    updateService?.rollback === "PREVIOUS" ? undefined : (updateService ?? stageService);
  const before = update && tx.get("service", update.serviceId)?.spec;
  const after = (createService ?? update)?.spec;
  return () => after && recordReplacedSecrets(tx, before, after);
}

export function factsOf(request: Message, principal: Principal | undefined): AdmissionFacts {
  const isConfined = principal?.kind === "user" && principal.role === "deployer";
  return {
    intent: readIntent(request),
    stacks: isConfined ? principal.stacks : undefined,
    findObstacles: findReplacementObstacles,
  };
}

const asStep: ChangeIntent = toIntent({ isReviewed: true });

/** For one step of a dry run. The other rules judge all of its steps together. */
export function checkValidity(view: ReadView, change: PlannedChange): Refusal | undefined {
  return checkSpec(change) ?? refuseFirstError(reviewChanges(view, [change], { intent: asStep }));
}

/** A client that does not read findings must still stop before its first step, which may remove a service. */
export function toRefusals(
  request: CheckChangesRequest,
  findings: readonly Finding[],
): readonly RefusedChange[] {
  if (readIntent(request) !== undefined) return [];
  return request.changes.flatMap(({ createService, restoreService, updateService }, index) => {
    const name = (createService ?? updateService ?? restoreService)?.spec?.annotations.name;
    return findings
      .filter(({ severity, subject }) => severity === "error" && subject === name)
      .map((it) => ({ index, field: "", message: formatFinding(it) }));
  });
}

/** SwarmKit's own validation is not in the table, because every leader applies it, even to the unused spec of a rollback. */
function checkSpec({
  createService,
  restoreService,
  stageService,
  updateService,
}: AdmittedChange): Refusal | undefined {
  const spec = (createService ?? updateService ?? restoreService ?? stageService)?.spec;
  return spec && checkServiceSpec(spec);
}

function refuseFirstError([first]: readonly ReviewFinding[]): Refusal | undefined {
  return first?.severity === "error" ? refuseWith(first.status, first) : undefined;
}

interface Named extends Message {
  readonly serviceId?: string;
  readonly nodeId?: string;
  readonly service?: Service | undefined;
  readonly network?: Network | undefined;
}

/** Viewers can read the events, so a warning about a user is not one. */
function announce(tx: WriteTransaction, findings: readonly Finding[], named: Named): void {
  const service = named.service?.id ?? named.serviceId ?? "";
  const { network, nodeId: node = "" } = named;
  const message = findings.map((it) => `${it.code}: ${formatFinding(it)}`).join(". ");
  if (service || node || network)
    recordWarning(tx, { subject: findings[0]?.subject ?? "", service, node, message });
}
