// A bind mount of a volume's own directory does not follow the volume to another node.

import { hostPathOf } from "../../local-data/directories.ts";
import { roleOf } from "../../local-data/protection.ts";
import { listCopies } from "../../local-data/read-model/volume-index.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { mountsOf, targetOf } from "./mounted-data.ts";

const volumeDirectory = /^(.*)\/volumes\/([^/]+)\/_data(?:\/|$)/;

export function findVolumeBinds(
  { after, before, name }: ProposedService,
  { state }: Proposal,
): readonly DataChange[] {
  const known = before ? mountsOf(before.spec).map(hostPathOf) : [];
  return mountsOf(after).flatMap((mount) => {
    const path = hostPathOf(mount);
    const [, root, volume] = volumeDirectory.exec(path) ?? [];
    if (volume === undefined || known.includes(path) || roleOf(after, mount) === "scratch")
      return [];
    // Under any other data root, only the name tells a volume from a directory of the user's.
    if (root !== "/var/lib/docker" && listCopies(state, volume).length === 0) return [];
    return {
      kind: "split",
      code: "dropped-directory",
      place: targetOf(mount),
      reason: `service ${name} mounts volume ${volume} by its path ${path}, so it would not stay with the volume, and may see an outdated copy or no files`,
      remedy: `mount volume ${volume} by its name instead`,
      isOnlyRisk: true,
    };
  });
}
