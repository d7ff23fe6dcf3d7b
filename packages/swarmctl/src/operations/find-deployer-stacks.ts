import type { ControlClient } from "../client/control-client.ts";
import { ignoring } from "../client/rpc-error.ts";

/** Returns undefined unless the caller is a deployer, to which the objects of other stacks seem not to exist. */
export async function findDeployerStacks(
  client: ControlClient,
): Promise<readonly string[] | undefined> {
  const caller = await client.call("WhoAmI", {}).catch(ignoring("UNIMPLEMENTED"));
  const grant = caller?.user?.grant;
  return grant?.role === "deployer" ? grant.stacks : undefined;
}
