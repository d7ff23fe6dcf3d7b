import type { Revert } from "@swarmkit/proto/types";
import { formatShellLine } from "../parse/shell-line.ts";
import { wireTexts } from "../text/wire-texts.ts";

export interface RestoreScope {
  readonly nodeId?: string;
  readonly chosenVolumes?: readonly string[];
  readonly reverts?: readonly Revert[];
  /** Tells the names of nodes. */
  readonly kept?: readonly { readonly nodeId: string; readonly hostname: string }[];
}

/** A repeated restore does not inherit its node and volumes, and could replace other files without them. */
export function formatRestoreCommand(
  service: string,
  { chosenVolumes = [], kept = [], nodeId, reverts = [] }: RestoreScope,
): string {
  const nameOf = (id: string): string => kept.find((it) => it.nodeId === id)?.hostname || id;
  const [first, second] = reverts;
  if (second) return `swarmctl volume revert ${formatShellLine(reverts.map(({ name }) => name))}`;
  if (first)
    return `${formatRevertCommand(first.name, nameOf(first.nodeId))} --to ${formatShellLine([first.target])}`;
  const node = nodeId ? ["--node", nodeId] : [];
  const volumes = chosenVolumes.flatMap((name) => ["--volume", name]);
  return `swarmctl backup restore ${formatShellLine([service, ...node, ...volumes])}`;
}

/** Returns the command that puts an old copy back. `name` is a volume's, or a path of the host. */
export function formatRevertCommand(name: string, hostname: string): string {
  return `swarmctl volume revert ${formatShellLine([name, "--node", hostname])}`;
}

/** For another swarm's backups or kit. `isAlone` means that this swarm has one node. */
export function adviseRecovery(kit: string, isAlone: boolean): string {
  const hosts = isAlone ? "--local" : "HOST...";
  const restore = `swarmctl up ${hosts} --restore ${formatShellLine([kit])}`;
  return `if that swarm is lost, recover it, which replaces this swarm's services and data: run 'swarmctl down ${hosts}' and '${restore}'`;
}

/** Leads from a failure to the next attempt. The error may have its own remedy. */
export function adviseRetry(error: string, retry: string): string {
  return `${wireTexts.withRemedy.parse(error) ? "after that," : "fix the cause, then"} ${retry}`;
}
