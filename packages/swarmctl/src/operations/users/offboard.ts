// Removes a person. The leader says which step is due and checks its result, so this can stop anywhere and run again.
import { findRecord, listRecords, removeRecord } from "@swarmkit/proto/records";
import type { Offboarding, OffboardingRequest, OffboardingStep } from "@swarmkit/proto/types";
import {
  type OffboardingRecord,
  offboardingRecords,
  webName,
  webVariables,
} from "@swarmkit/spec/access";
import { currentKey, type KitVariables, repositoryRecords, swarmKey } from "@swarmkit/spec/backups";
import { CliError } from "../../base/errors.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { leadersSteps } from "../../format/offboarding.ts";
import { awaitBackup } from "../backups/await-jobs.ts";
import { changeCluster } from "../change-cluster.ts";
import type { CommandContext } from "../command/context.ts";
import { findCluster, findService } from "../find-object.ts";
import { type PollResult, poll } from "../poll.ts";
import { changeService } from "../service/change-service.ts";

export interface OffboardingHooks {
  /** Must not resolve before the kit is stored outside the swarm, which then forgets it. */
  saveKit(kit: KitVariables, repositoryId: string): Promise<void>;
  /** Called once for each step that this run has finished. */
  onDone(step: OffboardingStep): void;
}

type Action = (context: CommandContext, hooks: OffboardingHooks) => Promise<unknown>;

const actions: ReadonlyMap<string, Action> = new Map<string, Action>([
  ["stop-backups", stopBackups],
  ["root-ca", rotateRoot],
  ["web", updateWeb],
  ["new-backups", backUpSwarm],
]);

/** Changes nothing. */
export async function planOffboarding(
  { client }: CommandContext,
  request: OffboardingRequest,
): Promise<Offboarding> {
  return await client.call("PlanOffboarding", request).catch((error: unknown) => {
    if (!hasStatus(error, "UNIMPLEMENTED")) throw error;
    const parts = {
      what: `cannot remove ${request.name}`,
      why: "this manager or the leader has an earlier release",
      remedy:
        "revoke the access now with 'swarmctl user revoke --issued', upgrade the managers, and repeat this command with --admin",
    };
    throw new CliError("failed", parts, { cause: error });
  });
}

/**
 * Resolves when no step is due or running. Only if `isFinished` is then true has the removal succeeded.
 * Without hooks, it resolves as soon as the leader has done its own steps.
 */
export async function offboard(
  context: CommandContext,
  plan: Offboarding,
  choices: Omit<OffboardingRequest, "name">,
  hooks?: OffboardingHooks,
): Promise<Offboarding> {
  // The full name, so that it is the person whose plan was shown.
  const request = { ...choices, name: plan.name };
  const done = new Set(plan.steps.filter(isDone).map(({ kind }) => kind));
  const tried = new Set<string>();
  for (;;) {
    const current = await retry(context, async () => ({
      result: await context.client.call("OffboardUser", request),
    }));
    for (const step of current.steps.filter((it) => isDone(it) && !done.has(it.kind))) {
      done.add(step.kind);
      hooks?.onDone(step);
    }
    const next = current.steps.find(({ state }) => state === "due" || state === "running");
    if (next === undefined) return current;
    if (next.state === "due" && leadersSteps.includes(next.kind)) continue;
    if (hooks === undefined) return current;
    if (next.state === "running") await awaitStep(context, request, next.kind);
    else {
      const action = tried.has(next.kind) ? undefined : actions.get(next.kind);
      if (action === undefined) throw notDone(next);
      tried.add(next.kind);
      await action(context, hooks);
    }
  }
}

export function isFinished({ steps }: Offboarding): boolean {
  return steps.every(isDone);
}

/** Ends the problem of an unfinished removal, and lets the person log in again. Returns its record, if there was one. */
export async function forgetOffboarding(
  { client }: CommandContext,
  name: string,
): Promise<OffboardingRecord | undefined> {
  const [found] = await listRecords(client, offboardingRecords, { fields: { name } });
  if (found !== undefined) await removeRecord(client, found.resource);
  return found?.record;
}

function isDone({ state }: OffboardingStep): boolean {
  return state === "done";
}

function awaitStep(
  context: CommandContext,
  request: OffboardingRequest,
  kind: string,
): Promise<undefined> {
  return retry(context, async () => {
    const { steps } = await planOffboarding(context, request);
    const step = steps.find((it) => it.kind === kind && it.state === "running");
    return step ? { lines: [{ text: step.detail }] } : { result: undefined };
  });
}

/** The end of a CA rotation closes connections, so every request to the leader must survive that. */
async function retry<T>(context: CommandContext, check: () => Promise<PollResult<T>>): Promise<T> {
  return await poll(context, { operation: "the removal", isQuiet: false }, check).catch(
    (error: unknown) => {
      if (!(error instanceof CliError) || !["interrupted", "timeout"].includes(error.kind))
        throw error;
      const why = "the remaining steps do not start by themselves";
      throw new CliError(error.kind, {
        what: error.parts.what,
        why,
        remedy: "run the command again",
      });
    },
  );
}

function notDone({ kind, summary }: OffboardingStep): CliError {
  const what = `cannot finish the step "${summary}"`;
  return new CliError(
    "failed",
    actions.has(kind)
      ? { what, why: "its change has been undone", remedy: "run 'swarmctl status' to see why" }
      : { what, why: "this swarmctl does not know it", remedy: "upgrade swarmctl" },
  );
}

async function stopBackups({ client }: CommandContext, hooks: OffboardingHooks): Promise<void> {
  const repository = await findRecord(client, repositoryRecords, currentKey);
  const { variables } = await client.call("GetRecoveryKit", {});
  await hooks.saveKit(variables, repository?.record.id ?? "");
  await client.call("DisableBackups", {});
}

async function rotateRoot(context: CommandContext): Promise<void> {
  await changeCluster(context, await findCluster(context), {
    change: ({ caConfig, ...spec }) => ({
      ...spec,
      caConfig: { ...caConfig, forceRotate: caConfig.forceRotate + 1 },
    }),
  });
}

/** Unlike `web enable`, this keeps the image. */
async function updateWeb(context: CommandContext): Promise<void> {
  const prefix = `${webVariables.rootCa}=`;
  const entry = prefix + Buffer.from((await findCluster(context)).rootCa.caCert).toString();
  await changeService(context, await findService(context, webName), (spec) => {
    const { container } = spec.task;
    if (container === undefined) return spec;
    const env = container.env.map((it) => (it.startsWith(prefix) ? entry : it));
    return { ...spec, task: { ...spec.task, container: { ...container, env } } };
  });
}

async function backUpSwarm(context: CommandContext): Promise<void> {
  const { ticket } = await context.client.call("RunBackup", {});
  await awaitBackup(context, swarmKey, ticket);
}
