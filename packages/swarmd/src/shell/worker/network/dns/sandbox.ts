// A container's network namespace, which the engine calls a sandbox and identifies by a path.

import { existsSync, type FSWatcher, watch } from "node:fs";
import { basename, dirname } from "node:path";
import type { Millis } from "../../../../core/lib/time.ts";
import {
  type DnsRedirect,
  engineResolverAddress,
  type ResolverPorts,
  redirectScript,
  removeRedirectScript,
} from "../../../../core/network/dns-redirect-rules.ts";
import type { Clock } from "../../../base/clock.ts";
import { waitAtMost } from "../../../base/pause.ts";
import { changeSettings, readTableStart } from "../kernel-settings.ts";
import { changeRules, readListeners, runInside } from "../kernel-tools.ts";
import { isNamespace, locateSandbox } from "../namespace-paths.ts";

/** A line in /proc/net for a socket on `engineResolverAddress` that has no peer. */
const resolverSocket = /: 0B00007F:(\w{4}) 0{8}:0{4} /;
const routesLoopback = "net.ipv4.conf.all.route_localnet";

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

export async function findResolverPorts(sandbox: string): Promise<ResolverPorts> {
  const readPort = async (protocol: string): Promise<number> =>
    Number.parseInt(
      resolverSocket.exec(await readTableStart(protocol, { sandbox }))?.[1] ?? "0",
      16,
    );
  const ports = { udp: await readPort("udp"), tcp: await readPort("tcp") };
  if (ports.udp !== 0 && ports.tcp !== 0) return ports;
  // A container that has been running can have any number of sockets, and only ss lists them all reliably.
  const listing = await readListeners(engineResolverAddress, { sandbox });
  const find = (protocol: string): number =>
    Number(new RegExp(`^${protocol} .*?:(\\d+)`, "m").exec(listing)?.[1] ?? 0);
  return { udp: find("udp"), tcp: find("tcp") };
}

export interface RedirectOptions {
  readonly sandbox: string;
  readonly hasVersion4: boolean;
  /** As in `changeRules`. */
  readonly isTrusted: boolean;
}

/** Redirects the container's queries to swarmd. */
export async function redirectQueries(
  redirect: DnsRedirect,
  options: RedirectOptions,
): Promise<void> {
  const { hasVersion4, sandbox } = options;
  // In a network without IPv4 the container must still answer ARP for its address.
  if (!hasVersion4)
    await runInside(
      sandbox,
      `ip address replace ${redirect.containerAddress}/32 dev lo scope host`,
    );
  const script = redirectScript(redirect);
  // Conntrack zones are optional in the kernel, and matter only after a restart of the engine.
  await changeRules(script, options).catch(() =>
    changeRules(script.replace(/^.* ct zone .*\n/gm, ""), options),
  );
  // The rules guard this setting, so they come first.
  await changeSettings([`${routesLoopback}=1`], { sandbox });
}

export async function removeRedirect(sandbox: string): Promise<void> {
  await changeSettings([`${routesLoopback}=0`], { sandbox });
  await changeRules(removeRedirectScript, { sandbox });
}
