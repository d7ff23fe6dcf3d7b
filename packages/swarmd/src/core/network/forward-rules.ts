// The iptables rules that let the routing mesh through the host's FORWARD chain. Their position matters in both directions:
// DOCKER-USER belongs to the administrator and comes first, and Docker's own chains drop traffic to unpublished container
// ports, so they come after.
import { meshLink } from "./mesh-rules.ts";

export const userChain = "DOCKER-USER";
export const meshChain = "SWARMKIT-FORWARD";

/** The lines that `iptables -S CHAIN` prints for each chain; empty for a chain that does not exist. */
export interface ForwardChains {
  readonly forward: readonly string[];
  readonly user: readonly string[];
  readonly mesh: readonly string[];
}

const userJump = `FORWARD -j ${userChain}`;
const meshJump = `FORWARD -j ${meshChain}`;

/** Input for one `iptables-restore --noflush` transaction; empty when the rules are correct. */
export function installForwardRules({ forward, mesh, user }: ForwardChains): readonly string[] {
  const lines = user.length === 0 ? [`-N ${userChain}`] : [];
  const accepts = acceptsIn(meshChain).map((rule) => `-A ${rule}`);
  if (mesh.join() !== [`-N ${meshChain}`, ...accepts].join()) {
    lines.push(`:${meshChain} - [0:0]`, ...accepts);
  }
  return toTransaction([
    ...lines,
    ...placeJumps(forward),
    ...deleteAll(user, acceptsIn(userChain)),
  ]);
}

/** Returns the transaction for a host that leaves the routing mesh. DOCKER-USER and the jump to it are kept. */
export function removeForwardRules({ forward, mesh, user }: ForwardChains): readonly string[] {
  return toTransaction([
    ...deleteAll(forward, [meshJump]),
    ...(mesh.length === 0 ? [] : [`-F ${meshChain}`, `-X ${meshChain}`]),
    ...deleteAll(user, acceptsIn(userChain)),
  ]);
}

/** Earlier releases put these rules into DOCKER-USER, and a saved ruleset can bring them back. */
function acceptsIn(chain: string): readonly string[] {
  return ["-i", "-o"].map((direction) => `${chain} ${direction} ${meshLink.host.iface} -j ACCEPT`);
}

function placeJumps(forward: readonly string[]): readonly string[] {
  const rules = forward.filter((line) => line.startsWith("-A "));
  const others = rules.filter((rule) => rule !== `-A ${meshJump}`);
  const userIndex = others.indexOf(`-A ${userJump}`);
  const before = others.slice(0, userIndex + 1);
  const wanted = [...before, `-A ${meshJump}`, ...others.slice(before.length)];
  if (userIndex >= 0 && rules.join() === wanted.join()) return [];
  return [
    ...deleteAll(rules, [meshJump]),
    `-I FORWARD ${before.length + 1} -j ${meshChain}`,
    ...(userIndex < 0 ? [`-I FORWARD 1 -j ${userChain}`] : []),
  ];
}

function deleteAll(listed: readonly string[], rules: readonly string[]): readonly string[] {
  return listed.flatMap((line) =>
    rules.filter((rule) => line === `-A ${rule}`).map((rule) => `-D ${rule}`),
  );
}

function toTransaction(lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ["*filter", ...lines, "COMMIT"];
}
