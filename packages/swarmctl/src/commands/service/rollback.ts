import type { RestoreServiceRequest, Service, ServiceSpec } from "@swarmkit/proto/types";
import { CliError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../flags/dry-run.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../flags/wait-flags.ts";
import type { CommandContext } from "../../framework/context.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findLostImages, toRestoredSpec } from "../../history/restored-spec.ts";
import { findRevision, revisionFlag } from "../../history/revision-flag.ts";
import { loadServiceHistory } from "../../history/service-history.ts";
import { changeNewest } from "../../operations/change-newest.ts";
import { findService } from "../../operations/find-object.ts";
import { rollBack } from "./roll-back.ts";

interface Flags extends DryRunFlags, WaitFlags {
  readonly to: number;
}

export const serviceRollback: AnyCommand = defineCommand<Flags>({
  summary: "Revert a service to its previous configuration, or to an earlier revision",
  argument: { name: "service", completes: "service" },
  flags: { to: revisionFlag, ...dryRunFlags, ...waitFlags },
  async run(context, { names: [wanted], flags }) {
    const service = await findService(context, wanted);
    if (flags.to === undefined) return await rollBack(context, service, flags);
    const target = await findTarget(context, service, flags.to);
    const toRequest = (newest: Service): RestoreServiceRequest => ({
      serviceId: newest.id,
      serviceVersion: newest.meta.version,
      spec: { ...toRestoredSpec(newest, target), replicated: newest.spec.replicated },
      cause: `rollback to ${flags.to}`,
    });
    if (isDryRun(flags))
      return await showTaskPlan(context, flags, [{ restoreService: toRequest(service) }]);
    const response = await changeNewest(service, {
      look: () => findService(context, service.id),
      write: (newest) => context.client.call("RestoreService", toRequest(newest)),
    });
    context.write(`${service.id}\n`);
    await waitAsFlagged(context, flags, response);
  },
});

async function findTarget(
  { client }: CommandContext,
  service: Service,
  number: number,
): Promise<ServiceSpec> {
  const { name } = service.spec.annotations;
  const history = await loadServiceHistory(client, service);
  const revision = findRevision(history, number, { kind: "service", name });
  const refuse = (why: string): CliError =>
    new CliError("failed", {
      what: `cannot roll back service ${name} to revision ${number}`,
      why,
      remedy: "choose another revision",
    });
  // Restoring the current revision would end its hold, and so release it.
  if (revision === history.at(-1)) throw refuse("it is the current revision");
  if (revision.spec === undefined) throw refuse("it was too large to keep");
  const [lost] = await findLostImages(client, [revision.spec]);
  if (lost !== undefined) throw refuse(`image ${lost} has been removed from the swarm`);
  return revision.spec;
}
