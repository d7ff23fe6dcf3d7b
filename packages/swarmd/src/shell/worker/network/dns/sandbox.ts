// A container's network namespace, which the engine calls a sandbox and identifies by a path.

import { existsSync, type FSWatcher, watch } from "node:fs";
import { basename, dirname } from "node:path";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { Millis } from "../../../../core/lib/time.ts";
import {
  type DnsRedirect,
  engineResolverAddress,
  redirectScript,
  removeRedirectScript,
} from "../../../../core/network/dns-redirect-rules.ts";
import type { Clock } from "../../../base/clock.ts";
import { waitAtMost } from "../../../base/pause.ts";
import { notYetStatus, runInside } from "../kernel-tools.ts";
import { isNamespace, locateSandbox } from "../namespace-paths.ts";

/** `hidden`: the engine has created the path, but no namespace is mounted on it as far as swarmd can see. */
export function inspectSandbox(path: string): "absent" | "hidden" | "visible" {
  // Check first, because this function is polled and exceptions are expensive.
  if (!existsSync(path)) return "absent";
  return isNamespace(locateSandbox(path)) ? "visible" : "hidden";
}

/** Waits until the engine creates the path. Returns early if inotify cannot watch its directory, so callers must poll next. */
export async function awaitSandboxPath(
  path: string,
  clock: Clock,
  timeoutMs: Millis,
  signal: AbortSignal,
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  let watcher: FSWatcher;
  try {
    watcher = watch(dirname(path), (_, name) => name === basename(path) && resolve(name));
  } catch {
    return;
  }
  watcher.on("error", resolve);
  if (!existsSync(path)) await waitAtMost(clock, timeoutMs, promise, signal);
  watcher.close();
}

/**
 * Finds the ports of the engine's resolver with ss, because reading /proc/net/udp skips lines while other sockets are
 * being closed. Routing of loopback addresses is turned on only after the rules that guard it. Conntrack zones are
 * optional in the kernel, and matter only after a restart of the engine.
 */
const toProgram = (redirect: DnsRedirect): string => `
sockets=$(ss -Hlntu src ${engineResolverAddress})
udp=0 tcp=0
while read -r protocol _ _ _ address _; do
  case $protocol in udp) udp=\${address##*:} ;; tcp) tcp=\${address##*:} ;; esac
done << END
$sockets
END
rules() { printf '%s\\n' "define udp_port = $udp" "define tcp_port = $tcp" ${formatShellLine([redirectScript(redirect)])}; }
rules | nft -f - 2> /dev/null || rules | grep -v ' ct zone ' | nft -f -
echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
[ $udp != 0 ] && [ $tcp != 0 ] || exit ${notYetStatus}
`;

/**
 * Redirects the container's queries to swarmd. Returns false if the engine's resolver has not started yet, and must
 * then be called again.
 */
export async function redirectQueries(
  path: string,
  redirect: DnsRedirect,
  hasAddress: boolean,
): Promise<boolean> {
  // In a network without IPv4 the container must still answer ARP for its address.
  const addAddress = `ip address replace ${redirect.containerAddress}/32 dev lo scope host`;
  return await runInside(path, (hasAddress ? "" : addAddress) + toProgram(redirect), "");
}

export async function removeRedirect(path: string): Promise<void> {
  const script = "echo 0 > /proc/sys/net/ipv4/conf/all/route_localnet; nft -f -";
  await runInside(path, script, removeRedirectScript);
}
