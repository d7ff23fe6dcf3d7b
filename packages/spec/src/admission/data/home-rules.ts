// Rules about the directories in a stack's home.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { findHome, hostPathOf, type StackHome, toHostName } from "../../local-data/directories.ts";
import {
  findNodeOf,
  findStackHome,
  listDirectories,
} from "../../local-data/read-model/directory-locator.ts";
import { findOutdatedHosts } from "../../local-data/read-model/old-copies.ts";
import { findSilentWriters } from "../../local-data/silent-writers.ts";
import { splitMark } from "../../pods/members.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { stackOf } from "../../stack/labels.ts";
import { advise } from "../../text/action.ts";
import {
  cachePerProposal,
  type Objection,
  type Objections,
  type Proposal,
  type ProposedService,
} from "../proposal.ts";

/** Clients that know nothing of homes resolve `./data` in their own checkout, and revisions keep their paths. */
export function findSwappedDirectories(change: ProposedService, proposal: Proposal): Objections {
  const { action, after, before, name } = change;
  const { state } = proposal;
  const { intent } = proposal.facts;
  const isReturn = action === "rollback" || action === "restore";
  // These paths have been typed by the user, or resolved in the home.
  if (!isReturn && intent && (intent.stack === "" || Object.keys(intent.home).length > 0))
    return undefined;
  const stack = stackOf({ spec: after });
  const old = listWritten(before?.spec);
  const added = listWritten(after).filter(({ path }) => !old.some((it) => it.path === path));
  const home = added.length > 0 && findHome(state, stack);
  if (!home || stack === undefined) return undefined;
  // The records stand in for a service that has been removed or renamed.
  const had = before ? old : listDirectories(state).filter((it) => it.stack === stack);
  return added.flatMap(({ path, target }) => {
    const isKnown = isReturn || home.paths.includes(path) || had.some((it) => it.path === path);
    const twin = had.find((it) => it.target === target && isTwin(home, it.path, path));
    const current = home.movedPaths.get(path) ?? (isKnown ? undefined : twin?.path);
    if (current === undefined) return [];
    return {
      reason: `service ${name} would mount ${path}, but its data is in ${current}`,
      ...(isReturn
        ? advise(
            { kind: "rollback-stack", name: stack },
            (it) => `the stack's home has moved, so use ${it}, or deploy the earlier files`,
          )
        : {
            remedy: `deploy from ${home.directory}, or with a current swarmctl, which works from any checkout and can also change the path`,
          }),
    };
  });
}

/** A new home starts the replicas there, even those of a service that the deployment does not change. */
export function findWritersAtOldHome(stack: string, { state }: Proposal): readonly Objection[] {
  return findSilentWriters(state, (task) => {
    const isOwn = stackOf({ spec: { annotations: task.serviceAnnotations } }) === stack;
    const home = isOwn ? findStackHome(state, task) : undefined;
    return home !== undefined && findNodeOf(state, home)?.id !== task.nodeId;
  });
}

export function findOutdatedDirectory(change: ProposedService, proposal: Proposal): Objections {
  const { after, before, name } = change;
  // A hook or a one-off task follows its owner.
  const outdated = !ownerIdOf(after) && findOutdatedCopy(after, proposal);
  if (!outdated || (before && findOutdatedCopy(before.spec, proposal))) return undefined;
  return {
    reason: `service ${name} would mount an outdated copy of ${outdated.path}, whose data has moved to ${outdated.successor}`,
    remedy: `let it run on ${outdated.successor}, or copy the files and run 'swarmctl stack deploy --lenient' with a current swarmctl`,
  };
}

const locateDirectory = cachePerProposal(({ state }, path: string, stack: string) => {
  const written = listDirectories(state, path).filter((it) => it.stack === stack && it.isWritable);
  return {
    currentHosts: new Set(written.map(({ hostname }) => hostname)),
    outdatedHosts: findOutdatedHosts(state, path, stack),
  };
});

/** Returns a project's directory of which the service can reach an outdated copy, but no current one. */
function findOutdatedCopy(
  spec: ServiceSpec,
  proposal: Proposal,
): { readonly path: string; readonly successor: string } | undefined {
  const stack = stackOf({ spec }) ?? "";
  for (const path of listPaths(spec)) {
    if (!findHome(proposal.state, stack)?.relativePaths.includes(path)) continue;
    const hosts = [...proposal.eligibleNodes(spec)].map((it) => toHostName(it).hostname);
    const { currentHosts, outdatedHosts } = locateDirectory(proposal, path, stack);
    if (hosts.some((host) => currentHosts.has(host))) continue;
    const [successor] = hosts.flatMap((host) => outdatedHosts.get(host) ?? []);
    if (successor !== undefined) return { path, successor };
  }
  return undefined;
}

/** Whether `other` could be the home's relative path `own`, resolved in another checkout. */
function isTwin(home: StackHome, own: string, other: string): boolean {
  if (!home.relativePaths.includes(own) || home.movedPaths.has(own)) return false;
  const split = (path: string): readonly string[] => path.split("/").filter(Boolean);
  return [home.directory, home.userDirectory].map(split).some((root) => {
    const start = split(own).findIndex((it, at) => it !== root[at]);
    return (
      start < 0 || `/${split(other).join("/")}`.endsWith(`/${split(own).slice(start).join("/")}`)
    );
  });
}

function listPaths(spec: ServiceSpec): readonly string[] {
  return listWritten(spec).map(({ path }) => path);
}

function listWritten(spec: ServiceSpec | undefined): readonly { path: string; target: string }[] {
  return (spec?.task.container?.mounts ?? [])
    .filter((it) => !it.readonly && hostPathOf(it) !== "")
    .map((it) => ({ path: hostPathOf(it), target: splitMark(it.target)[1] }));
}
