// Finds a stack's services by label, which is the only record of membership.
import type { Service } from "@swarmkit/proto/types";
import { stackLabel, stackOf } from "@swarmkit/spec/stack";
import type { CommandContext } from "../../cli/command/context.ts";

export async function findStackServices(
  { client }: CommandContext,
  stack: string,
): Promise<readonly Service[]> {
  const { services } = await client.call("ListServices", {
    filters: { labels: { [stackLabel]: stack } },
  });
  return services.filter((service) => stackOf(service) === stack);
}
