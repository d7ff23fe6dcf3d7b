import { rootAuthor } from "@swarmkit/spec/access";
import type { Principal } from "./principal.ts";

/**
 * The name under which a client's changes appear in events, histories and the audit log. Docker's managers and earlier
 * releases forward the requests of their control sockets under their own certificates.
 */
export function authorOf(principal: Principal): string {
  if (principal.kind === "user") return principal.name;
  const isRoot = principal.kind === "local" || (principal.kind === "node" && principal.isManager);
  return isRoot ? rootAuthor : "";
}
