// Decides whether `gateway enable` isolates the gateway's network, and describes the result.
import type { Node, ProxySettings, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { gatewayName, isIsolated, supportsIsolation, withIsolation } from "@swarmkit/spec/gateway";
import type { CommandContext } from "../command/context.ts";

export interface IsolationChoice {
  /** The value of `--isolate`. */
  readonly isolate: boolean | undefined;
  readonly old: Service | undefined;
  readonly lastSettings: ProxySettings | undefined;
}

/** Without the flag, an existing gateway keeps its setting, and a new one is isolated unless that could break traffic. */
export async function applyIsolation(
  context: CommandContext,
  spec: ServiceSpec,
  { isolate, lastSettings, old }: IsolationChoice,
): Promise<ServiceSpec> {
  const kept = old === undefined ? lastSettings?.isolated : isIsolated(old.spec);
  const isolates = isolate ?? kept ?? (await isNetworkUnused(context, spec));
  if (isolates) {
    const gap = describeGap((await context.client.call("ListNodes", {})).nodes);
    if (gap !== undefined) context.report({ kind: "warning", text: `isolation is ${gap}.` });
  }
  return withIsolation(spec, isolates);
}

/** Returns the value for `gateway status`. */
export async function describeIsolation(
  { client }: Pick<CommandContext, "client">,
  service: Service | undefined,
): Promise<string> {
  if (service === undefined || !isIsolated(service.spec))
    return "not isolated (routed services can reach each other)";
  const gap = describeGap((await client.call("ListNodes", {})).nodes);
  return gap === undefined ? "isolated" : `isolation is ${gap}`;
}

export function describeGap(nodes: readonly Node[]): string | undefined {
  const unaware = nodes.filter((node) => node.description && !supportsIsolation(node));
  if (unaware.length === 0) return undefined;
  const managers = unaware.filter(({ role }) => role === "MANAGER");
  const names = unaware.map(({ description, id }) => description?.hostname || id).join(", ");
  const where = managers.length === 0 ? "" : ", or on any node that follows one of these managers";
  return `not enforced for tasks on ${names} (Docker or an older swarmd)${where}`;
}

async function isNetworkUnused(
  { client, report }: CommandContext,
  { task }: ServiceSpec,
): Promise<boolean> {
  const networkId = task.networks[0]?.target;
  const { services } = await client.call("ListServices", {});
  const { tasks } = await client.call("ListTasks", {});
  const attachments = [
    ...services.flatMap(({ spec }) => [...spec.networks, ...spec.task.networks]),
    ...tasks.flatMap(({ spec, status }) => (isTerminal(status.state) ? [] : spec.networks)),
  ];
  if (!attachments.some(({ target }) => target === networkId)) return true;
  report({
    kind: "info",
    text: `Network ${gatewayName} is already in use, so it is not isolated. To isolate it, add --isolate.`,
  });
  return false;
}
