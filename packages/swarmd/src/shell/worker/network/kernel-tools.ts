// Runs the programs that configure kernel networking: iproute2 and nftables in batches, iptables, conntrack and wg.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { isIpv6 } from "@swarmkit/spec/addresses";
import {
  type FlowProtocol,
  movableFlows,
  type StaleFlows,
} from "../../../core/network/stale-flows.ts";
import { messageOf } from "../../base/message-of.ts";
import { locateSandbox } from "./namespace-paths.ts";
import { tryLibrary } from "./rule-library.ts";
import { ToolShell } from "./tool-shell.ts";

const daemonStartMsMax = 30_000;
/** Exit statuses from here up mean that the program was killed by a signal and may have done only part of its work. */
const signalStatusMin = 128;
/** The directory in which iproute2 keeps named namespaces. */
export const namespacesDirectory = "/run/netns";

const shell = new ToolShell();

/** A tool failed or is not installed. */
export class KernelError extends Error {
  override readonly name = "KernelError";
}

/** Selects a network namespace. The default is swarmd's own. */
export interface NamespaceOption {
  /** The name of one that swarmd has created. */
  readonly namespace?: string | undefined;
  /** A container's `SandboxKey`. */
  readonly sandbox?: string;
}

interface BatchOptions extends Pick<NamespaceOption, "namespace"> {
  /** Ignores the commands that fail. */
  readonly isForced?: boolean;
}

export function namespacePath(namespace: string): string {
  return `${namespacesDirectory}/${namespace}`;
}

/** Returns undefined for swarmd's own namespace. */
export function pathOf({ namespace, sandbox }: NamespaceOption): string | undefined {
  if (sandbox !== undefined) return locateSandbox(sandbox);
  return namespace === undefined ? undefined : namespacePath(namespace);
}

/** Runs commands with `ip -batch`. */
export async function changeLinks(
  lines: readonly string[],
  { namespace, isForced = false }: BatchOptions = {},
): Promise<void> {
  if (lines.length === 0) return;
  const force = isForced ? ["-force"] : [];
  await run("ip", [...inNamespace(namespace), ...force, "-batch", "-"], lines, isForced);
}

/** Runs commands with `ip -6 -force -batch`, because the text of a routing rule does not select its IP version. */
export async function changeIpv6Rules(lines: readonly string[]): Promise<void> {
  await run("ip", ["-6", "-force", "-batch", "-"], lines, true);
}

/** Runs commands with `bridge -batch`. */
export async function changeBridge(
  lines: readonly string[],
  { namespace, isForced = false }: BatchOptions = {},
): Promise<void> {
  if (lines.length === 0) return;
  const force = isForced ? ["-force"] : [];
  await run("bridge", [...inNamespace(namespace), ...force, "-batch", "-"], lines, isForced);
}

/**
 * Runs one nftables transaction. `isTrusted` means that only swarmd and the engine can have written the namespace's ruleset.
 * Any other ruleset is parsed in a child process, because it could crash or exploit the parser.
 */
export async function changeRules(
  script: string,
  target: NamespaceOption & { readonly isTrusted?: boolean } = {},
): Promise<void> {
  if (script === "") return;
  const { isTrusted = target.namespace !== undefined } = target;
  const path = pathOf(target);
  if (isTrusted && path !== undefined && (await tryLibrary(script, path))) return;
  await run(...within(target, "nft", ["-f", "-"]), [script]);
}

/** Runs a shell script in a container's network namespace, and returns its output. */
export async function runInside(
  sandbox: string,
  script: string,
  input: readonly string[] = [],
): Promise<string> {
  return await run(...within({ sandbox }, "sh", ["-ec", script]), input);
}

/** Returns the output of `ss` for the listening TCP and UDP sockets on an address. */
export async function readListeners(address: string, target: NamespaceOption): Promise<string> {
  return await run(...within(target, "ss", ["-Hlntu", "src", address]));
}

/** Whether the host has an nftables table, such as `ip filter`. */
export async function hasTable(table: string): Promise<boolean> {
  return (await run("nft", ["list", "tables"])).split("\n").includes(`table ${table}`);
}

/** Returns the parsed output of `ip -json` or `bridge -json`. */
export async function readKernel<Shown>(
  tool: "ip" | "bridge",
  words: readonly string[],
  { namespace }: Pick<NamespaceOption, "namespace"> = {},
): Promise<readonly Shown[]> {
  const text = await run(tool, [...inNamespace(namespace), "-json", ...words]);
  return text.trim() === "" ? [] : (JSON.parse(text) as readonly Shown[]);
}

/** Deletes the conntrack entries for a released address. Succeeds if there are none. */
export async function forgetConnections(address: string, target: NamespaceOption): Promise<void> {
  const words = ["-D", "-f", familyOf(address), "--reply-src", address];
  await run(...within(target, "conntrack", words), [], true);
}

/** The output of `conntrack -L` for movable flows; empty on a host without that program. */
export async function readFlows(
  protocol: FlowProtocol,
  { hasIpv6 }: { readonly hasIpv6: boolean },
  target: NamespaceOption,
): Promise<string> {
  const listings = (hasIpv6 ? ["ipv4", "ipv6"] : ["ipv4"]).map((family) =>
    run(...within(target, "conntrack", ["-L", "-f", family, ...movableFlows[protocol]]), [], true),
  );
  return (await Promise.all(listings)).join("");
}

export async function forgetFlows(
  protocol: FlowProtocol,
  { address, backend, port }: StaleFlows,
  target: NamespaceOption,
): Promise<void> {
  const flows = [...movableFlows[protocol], "--orig-dst", address, "--orig-port-dst", String(port)];
  const words = ["-D", "-f", familyOf(address), ...flows, "--reply-src", backend];
  await run(...within(target, "conntrack", words), [], true);
}

/** Deletes unmarked flows only. In the ingress namespace, flows that preserve their source IP have a mark. */
export async function forgetMasqueradedUdpFlows(
  backend: string,
  target: NamespaceOption,
): Promise<void> {
  const words = ["-D", "-p", "udp", "--reply-src", backend, "--mark", "0"];
  await run(...within(target, "conntrack", words), [], true);
}

/** The lines of `iptables -S`; empty when the chain or the program does not exist. */
export async function readFirewallChain(chain: string): Promise<readonly string[]> {
  const listing = await run("iptables", ["-w", "-S", chain], [], true);
  return listing.split("\n").filter((line) => line.startsWith("-"));
}

/** Lists the places where Docker Engine keeps rules. Rejects if a tool fails, which does not mean that they are gone. */
export async function readEngineRules(): Promise<string> {
  const script =
    "nft list tables; command -v iptables || exit 0; iptables -w -S FORWARD; iptables -w -t nat -S";
  return await run("sh", ["-ec", script]);
}

/** Runs one iptables transaction. */
export async function changeFirewall(lines: readonly string[]): Promise<void> {
  if (lines.length > 0) await run("iptables-restore", ["-w", "--noflush"], lines);
}

/** Lists the host's FORWARD chain and its routing rules. Cheap enough to poll. */
export async function readHostRules(): Promise<string> {
  return await run("sh", ["-c", "iptables -w -S FORWARD; ip rule show; ip -6 rule show; :"]);
}

/** Returns the checksum of a shell script's output, or undefined if one of its commands fails. */
export async function readChecksum(script: string): Promise<string | undefined> {
  // iproute2 shows the remaining time of address leases and bridge timers.
  const withoutTimers = "s/_(lft|timer) +[0-9.]+//g";
  // nft lists a table last when a repair has replaced it, so each line gets the name of its table as a key for sorting.
  const withTables = "/^table /h; /^}/{x; s/.*//; x; d;}; G; s/\\n/~/";
  const normalize = `LC_ALL=C sed -E '${withoutTimers}; ${withTables}' | LC_ALL=C sort -s -t '~' -k 2`;
  const program = `{ sh -e 2> /dev/null || echo failed >&2; } | ${normalize} | cksum`;
  const ended = await shell.run("sh", ["-c", program], `${script}\n`).catch(() => undefined);
  return ended?.status === 0 && ended.complaint === "" ? ended.output.trim() : undefined;
}

/** Tries to load the module; the caller checks the result. Leaves a rule in the namespace, which must be a temporary one. */
export async function loadBridgeNetfilter(target: { readonly namespace: string }): Promise<void> {
  await run("modprobe", ["br_netfilter"], [], true);
  // A container has no modprobe. For this match the kernel loads the module itself, with the host's modprobe.
  const rule = ["-w", "-A", "FORWARD", "-m", "physdev", "--physdev-is-bridged"];
  await run(...within(target, "iptables", rule), [], true);
}

/** Configures a WireGuard interface. The settings contain keys, so they never appear on a command line or on disk. */
export async function changeTunnel(iface: string, settings: string): Promise<void> {
  // /dev/stdin may not exist.
  await run("wg", ["syncconf", iface, "/proc/self/fd/0"], [settings]);
}

/** Returns a WireGuard interface's private key, or undefined if the interface or key is missing. */
export async function readTunnelKey(iface: string): Promise<string | undefined> {
  const key = (await run("wg", ["show", iface, "private-key"], [], true)).trim();
  return key === "" || key === "(none)" ? undefined : key;
}

/** Lists each peer's public key and the time of its latest handshake. Empty if the interface is missing. */
export async function readHandshakes(iface: string): Promise<string> {
  return await run("wg", ["show", iface, "latest-handshakes"], [], true);
}

/** Starts userspace WireGuard, which keeps running until its interface is deleted. */
export async function startTunnelProgram(iface: string): Promise<void> {
  // A daemon must not be in the process group of a shell, which is killed when a later tool hangs.
  await promisify(execFile)("wireguard-go", [iface], { timeout: daemonStartMsMax });
  // The program has daemonized and needs a moment to start listening.
  const answering =
    'for _ in $(seq 100); do wg show "$0" > /dev/null 2>&1 && exit; sleep 0.05; done; exit 1';
  await run("sh", ["-c", answering, iface]);
}

/** Only sysfs has this setting. It is an optimization, so a host that cannot mount sysfs goes without it. */
export async function setGroTimeout(
  iface: string,
  namespace: string,
  nanoseconds: number,
): Promise<void> {
  const file = `/sys/class/net/${iface}/gro_flush_timeout`;
  await run("ip", ["netns", "exec", namespace, "tee", file], [String(nanoseconds)], true);
}

/** Returns the output of `ip xfrm state list`. */
export async function readStatesOfIpsec(): Promise<string> {
  return await run("ip", ["xfrm", "state", "list", "nokeys"]);
}

function familyOf(address: string): string {
  return isIpv6(address) ? "ipv6" : "ipv4";
}

function inNamespace(namespace: string | undefined): readonly string[] {
  return namespace === undefined ? [] : ["-netns", namespace];
}

/** `nsenter` changes only the network namespace, whereas `ip netns exec` would also hide cgroups. */
function within(
  target: NamespaceOption,
  program: string,
  words: readonly string[],
): [string, readonly string[]] {
  const path = pathOf(target);
  if (path === undefined) return [program, words];
  return ["nsenter", [`--net=${path}`, "--", program, ...words]];
}

/** Returns the tool's output. `mayFail` also tolerates a tool that is not installed. */
async function run(
  program: string,
  words: readonly string[],
  input: readonly string[] = [],
  mayFail = false,
): Promise<string> {
  const lines = input.map((line) => `${line}\n`).join("");
  const { complaint, output, status } = await shell
    .run(program, words, lines)
    .catch((cause: unknown) => {
      throw new KernelError(`${program}: ${messageOf(cause)}`, { cause });
    });
  if (status === 0 || (mayFail && status < signalStatusMin)) return output;
  throw new KernelError(`${program}: ${complaint || `exit status ${status}`}`);
}
