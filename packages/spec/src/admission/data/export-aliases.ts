// Hosts can mount one export at different paths, so the paths of two writers can differ although their data does not.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { hostPathOf, isDataPath, isWithin } from "../../local-data/directories.ts";
import { protectsData } from "../../local-data/protection.ts";
import { listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { normalizeTarget } from "../../policies/data-policies.ts";
import { cacheByIdentity } from "../../swarm-state.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import { mountsOf } from "./mounted-data.ts";

const listExported = cacheByIdentity(({ state }: Proposal) =>
  listDirectories(state).filter((it) => it.isWritable && it.exportPath),
);

/** Returns the paths that a service starts to write to, if any could be another service's directory on a file server. */
export function listPossibleAliases(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): readonly string[] {
  const known = before ? listWrittenPaths(before.spec) : [];
  const added = listWrittenPaths(after).filter((it) => !known.includes(it));
  if (added.length === 0 || !protectsData(proposal.state, after)) return [];
  return listExported(proposal).some(({ service }) => service !== name) ? added : [];
}

/** Returns the other paths under which services write to the data at a new path, or to a part of it. */
export function listAliases(
  path: string,
  change: ProposedService,
  proposal: Proposal,
): readonly string[] {
  const answers = proposal.facts.pathAnswers?.filter((it) => it.path === path) ?? [];
  const places = [...new Set(answers.flatMap(({ exportPath }) => exportPath ?? []))];
  if (places.length === 0 || !listPossibleAliases(change, proposal).includes(path)) return [];
  const aliases = listExported(proposal).flatMap(({ exportPath = "", path: other }) =>
    places.flatMap((own) => {
      if (isWithin(own, exportPath)) return other + own.slice(exportPath.length);
      return isWithin(exportPath, own) ? other : [];
    }),
  );
  return [...new Set(aliases.map(normalizeTarget))];
}

/** Volumes with different names can lead to the same directory of a file server. */
export function exportOf({ volumeOptions }: Mount): string | undefined {
  const { device = "", o = "", type = "" } = volumeOptions?.driverConfig?.options ?? {};
  if (!/^(nfs4?|cifs)$/.test(type) || device === "" || device.includes("{{")) return undefined;
  const [, server = ""] = device.startsWith(":") ? (/(?:^|,)addr=([^,]*)/.exec(o) ?? []) : [];
  const segments = `${server}${device}/${volumeOptions?.subpath ?? ""}`.split("/");
  return `${type.slice(0, 3)}:${segments.filter(Boolean).join("/")}`;
}

function listWrittenPaths(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec)
    .flatMap((it) => (it.readonly ? [] : hostPathOf(it)))
    .filter(isDataPath);
}
