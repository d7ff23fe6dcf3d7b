// A proxy that cannot get its port keeps trying, so it would take the port from its owner during that program's next restart.
import { isPortTaken } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { submit } from "../admission.ts";
import type { CommandContext } from "../command/context.ts";

/** Rethrows the error of a wait for the gateway. If a port is taken, it first removes a new gateway that runs nowhere. */
export async function handleTakenPort(
  context: CommandContext,
  { isNew, serviceId }: { readonly isNew: boolean; readonly serviceId: string },
  error: unknown,
): Promise<never> {
  if (!(error instanceof CliError) || error.kind !== "not-converged") throw error;
  const filters = { serviceIds: [serviceId] };
  const { tasks } = await context.client.call("ListTasks", { filters });
  if (!tasks.some(isPortTaken)) throw error;
  const removes = isNew && !tasks.some(({ status }) => status.state === "RUNNING");
  if (removes) await submit(context, "RemoveService", { serviceId });
  const outcome = removes
    ? "the gateway stays disabled until you repeat this command; if a Compose project has the port, first adopt it without a route, and then remove the port from its file and deploy again"
    : "the gateway keeps trying, and takes the port as soon as it is free, unless you exclude that node with --constraint or run 'swarmctl gateway disable'";
  throw new CliError(error.kind, { ...error.parts, remedy: `${error.parts.remedy}; ${outcome}` });
}
