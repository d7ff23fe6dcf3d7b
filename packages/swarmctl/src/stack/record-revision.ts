// Keeps a stack's history around a deployment or a rollback.
import type { ServiceSpec } from "@swarmkit/proto/types";
import type { RevisionOutcome } from "@swarmkit/spec/releases";
import { CliError, type ErrorKind } from "../base/errors.ts";
import { RpcError } from "../client/rpc-error.ts";
import { toPrintable } from "../format/printable.ts";
import type { CommandContext } from "../framework/context.ts";
import {
  describeDifferences,
  isPartlyRolledBack,
  isSameRelease,
  isUndecided,
  judgeLatest,
  judgeStack,
  specsOf,
} from "./judge-revisions.ts";
import { loadPresent, type Present } from "./present.ts";
import { addRevision, loadStackHistory, type StackRevision, setOutcome } from "./stack-history.ts";

export interface Change {
  readonly stack: string;
  readonly cause: string;
  /** The swarm and the history before the change. */
  readonly present: Present;
  readonly history: readonly StackRevision[];
  /** The specs that the stack's services are to have. */
  readonly specs: readonly ServiceSpec[];
  readonly isDetached: boolean;
}

/** After any other error, the stack may belong to another deployment, or the managers may be unreachable. */
const errorOutcomes: Partial<Record<ErrorKind, RevisionOutcome>> = {
  "not-converged": "failed",
  "rolled-back": "failed",
  timeout: "in progress",
};

export async function withRevision(
  context: CommandContext,
  change: Change,
  apply: () => Promise<void>,
): Promise<void> {
  const changes = describeDifferences(specsOf(change.present, change.stack), change.specs).join(
    "; ",
  );
  if (changes !== "") await tolerate(context, recordBefore(context, change));
  try {
    await apply();
  } catch (error) {
    const outcome = error instanceof CliError ? errorOutcomes[error.kind] : undefined;
    if (outcome !== undefined && changes !== "")
      await tolerate(context, recordAfter(context, change, changes, outcome));
    throw error;
  }
  await tolerate(context, recordAfter(context, change, changes, undefined));
}

/** Another client, an earlier release or an interrupted deployment may have left a state that the history lacks. */
async function recordBefore(
  { client, now }: CommandContext,
  { history, present, stack }: Change,
): Promise<void> {
  const conclude = (outcome: RevisionOutcome): RevisionOutcome =>
    isUndecided(outcome) ? "superseded" : outcome;
  const latest = history.at(-1);
  if (latest !== undefined)
    await setOutcome(client, latest, conclude(judgeLatest(latest, present, stack)));
  const specs = specsOf(present, stack);
  if (specs.length === 0 || (latest !== undefined && isSameRelease(latest, specs))) return;
  const isMixed = latest !== undefined && isPartlyRolledBack(latest, present, stack);
  await addRevision(
    client,
    { stack, history },
    {
      createdAt: Math.floor(now()),
      cause: "other changes",
      outcome: isMixed ? "failed" : conclude(judgeStack(present, stack)),
      changes: describeDifferences(latest?.specs ?? [], specs).join("; "),
      specs,
    },
  );
}

async function recordAfter(
  context: CommandContext,
  change: Change,
  changes: string,
  failure: RevisionOutcome | undefined,
): Promise<void> {
  const { cause, isDetached, stack } = change;
  const { client, now } = context;
  const [history, present] = await Promise.all([
    loadStackHistory(client, stack),
    loadPresent(context, stack),
  ]);
  const specs = specsOf(present, stack);
  const isHeld = judgeStack(present, stack) === "held";
  const outcome = failure ?? (isDetached ? "in progress" : isHeld ? "held" : "deployed");
  const latest = history.at(-1);
  if (changes !== "") {
    // `stack rm` may have run in the meantime.
    if (specs.length > 0)
      await addRevision(
        client,
        { stack, history },
        { createdAt: Math.floor(now()), cause, outcome, changes, specs },
      );
  } else if (latest !== undefined && outcome === "deployed" && isSameRelease(latest, specs)) {
    await setOutcome(client, latest, outcome);
  }
}

/** The history must not turn a successful deployment into a failure. The next one records what is missing. */
async function tolerate({ tell }: CommandContext, recording: Promise<void>): Promise<void> {
  try {
    await recording;
  } catch (error) {
    if (!(error instanceof RpcError || (error instanceof CliError && error.kind !== "interrupted")))
      throw error;
    // A concurrent deployment has recorded the same state.
    if (error instanceof RpcError && error.status === "ALREADY_EXISTS") return;
    tell(`Warning: the stack's history was not updated: ${toPrintable(error.message)}\n`);
  }
}
