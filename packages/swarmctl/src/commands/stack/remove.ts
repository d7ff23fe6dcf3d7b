import { stackLabel } from "@swarmkit/spec/stack";
import { confirmRemoval, type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { throwFirstError } from "../../operations/admission.ts";
import { adviseRestore } from "../../operations/backups/advise-restore.ts";
import { checkStackVisible } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { hasProtectedData } from "../../operations/rollout/stopping-tasks.ts";
import { tellHostnames } from "../../stack/adopt/adopted-hostnames.ts";
import { prepareRelease } from "../../stack/adopt/release-names.ts";
import { awaitGone } from "../../stack/apply/await-gone.ts";
import { DeploymentLease } from "../../stack/apply/deployment-lease.ts";
import { removeParts } from "../../stack/apply/remove-parts.ts";
import { removeStackHistory } from "../../stack/history/stack-history.ts";
import type { Removal, RemovedKind } from "../../stack/plan/find-removals.ts";
import { type Described, loadPresent, nameOf, ofStack, type Present } from "../../stack/present.ts";
import { tellKeptVariables } from "../../stack/stored/keep-project.ts";

interface Flags extends YesFlag {
  readonly detach: boolean;
}

const flagRecords: FlagRecords<Flags> = {
  ...yesFlag,
  detach: { kind: "switch", short: "d", summary: "do not wait for the removal to finish" },
};

export const stackRemove: AnyCommand = defineCommand<Flags>({
  summary: "Remove stacks; volumes are kept",
  examples: [["Remove a stack, and keep the data in its volumes", "swarmctl stack rm shop"]],
  argument: { name: "stack", isVariadic: true },
  flags: flagRecords,
  async run(context, { names, flags }) {
    const present = await loadPresent(context);
    const parts = await findParts(context, [...new Set(names)], present);
    const removals = [...parts.values()].flat();
    await checkRemovals(context, removals);
    const releases: (() => Promise<void>)[] = [];
    for (const stack of parts.keys()) releases.push(await prepareRelease(context, stack, present));
    if (removals.length > 0 && flags.yes !== true) await confirmRemoval(context, names);
    if (flags.detach !== true)
      for (const stack of parts.keys()) await awaitEarlierRemoval(context, stack, present);
    await removeStacks(context, parts, flags.detach !== true);
    if (flags.detach !== true) for (const release of releases) await release();
    for (const [stack, removed] of parts) {
      const services = removed.filter(({ kind }) => kind === "service").map(({ name }) => name);
      await adviseRestore(context, stack, services);
      await tellKeptVariables(context, stack);
      await tellHostnames(context, ofStack(present.services, stack));
    }
  },
});

export async function removeStack(context: CommandContext, stack: string): Promise<void> {
  await removeStacks(context, await findParts(context, [stack]), true);
}

/** A repeated command must not succeed while a task of a service that is already gone still writes its data. */
async function awaitEarlierRemoval(
  context: CommandContext,
  stack: string,
  { services }: Present,
): Promise<void> {
  if (ofStack(services, stack).length > 0) return;
  const filters = { labels: { [stackLabel]: stack }, desiredStates: ["REMOVE" as const] };
  const { tasks } = await context.client.call("ListTasks", { filters });
  await awaitGone(
    context,
    tasks.filter(hasProtectedData).map(({ serviceId }) => serviceId),
  );
}

/** All services go first, because one stack's may use another's networks. */
async function removeStacks(
  context: CommandContext,
  parts: ReadonlyMap<string, readonly Removal[]>,
  waits: boolean,
): Promise<void> {
  const leases = [...parts].map(([stack, removals]) => {
    const pending = removals.map(({ name }) => name);
    return new DeploymentLease(context, {
      stack,
      cause: "remove",
      intent: "remove",
      startedMs: context.now(),
      pending,
    });
  });
  // Until the last service is gone, an interrupted removal can be undone with `stack rollback`.
  const afterServices = async (): Promise<void> => {
    for (const stack of parts.keys()) await removeStackHistory(context.client, stack);
  };
  const remove = async (): Promise<void> => {
    // Until the leases were taken, a deployment could still add objects.
    const current = await findParts({ ...context, report: () => undefined }, [...parts.keys()]);
    await removeParts(context, [...current.values()].flat(), {
      isQuiet: false,
      waits,
      leases,
      afterServices,
    });
  };
  await leases.reduce((work, lease) => () => lease.hold(work), remove)();
  for (const lease of leases) await lease.forget();
}

/** A stack with a service that cannot be removed must not lose its history or its other services. */
async function checkRemovals(
  { client }: CommandContext,
  removals: readonly Removal[],
): Promise<void> {
  const services = removals.filter(({ kind }) => kind === "service");
  const changes = services.map(({ id }) => ({ removeService: { serviceId: id } }));
  const checked = await client
    .call("CheckChanges", { changes })
    .catch(ignoring("UNIMPLEMENTED", "RESOURCE_EXHAUSTED"));
  throwFirstError(checked?.findings ?? []);
}

type Found = Described & { readonly id: string };

async function findParts(
  context: CommandContext,
  stacks: readonly string[],
  loaded?: Present,
): Promise<ReadonlyMap<string, readonly Removal[]>> {
  const present = loaded ?? (await loadPresent(context));
  const unseen = stacks.filter((stack) => ofStack(present.services, stack).length === 0);
  for (const stack of unseen) await checkStackVisible(context.client, stack, "remove");
  return new Map(
    stacks.map((stack) => {
      const find = (kind: RemovedKind, objects: readonly Found[]): readonly Removal[] =>
        ofStack(objects, stack).map((object) => ({ kind, id: object.id, name: nameOf(object) }));
      const parts = [
        ...find("service", present.services),
        ...find("secret", present.secrets),
        ...find("config", present.configs),
        ...find("network", present.networks),
      ];
      // As in Docker, removing a stack that does not exist is not an error.
      if (parts.length === 0)
        context.report({ kind: "info", text: `Nothing found in stack: ${stack}` });
      const kept = parts.filter(({ id }) => present.manualIds?.has(id));
      for (const { kind, name } of kept)
        context.report({
          kind: "note",
          text: `${kind} ${name} is kept, because it is lent or was created by hand`,
        });
      return [stack, parts.filter((part) => !kept.includes(part))];
    }),
  );
}
