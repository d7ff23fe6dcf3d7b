// Finds the risks of an adoption: the files that a project's containers have outside their mounts. The stack starts
// without them, and the node keeps them as old copies.

import type { Finding } from "@swarmkit/proto/types";
import { composeLabels, containerName, type OwnFiles } from "../../local-data/compose-projects.ts";
import type { ListedContainer } from "../../local-data/read-model/writers.ts";
import { formatBytes } from "../../text/index.ts";
import { nameRisk } from "../risks.ts";

const namedPathsMax = 5;

export function listOwnData(
  container: Pick<ListedContainer, "Id">,
  files: readonly OwnFiles[],
): readonly OwnFiles[] {
  return files.filter((it) => it.containerId === container.Id && it.isData).slice(0, namedPathsMax);
}

/** `files` is undefined if the container's node cannot list them. */
export function findOwnFileRisks(
  stack: string,
  container: Omit<ListedContainer, "Mounts">,
  files: readonly OwnFiles[] | undefined,
): readonly Pick<Finding, "reason" | "remedy" | "risk">[] {
  if (container.State === "created") return [];
  const service = `${stack}_${container.Labels?.[composeLabels.service] ?? ""}`;
  if (files === undefined)
    return [
      {
        reason: `any files that container ${containerName(container)} has outside its mounts would be lost, because its node or a manager runs an older swarmd`,
        remedy: "upgrade them with 'swarmctl up'",
        risk: nameRisk("drop", service, "/"),
      },
    ];
  return listOwnData(container, files).map(({ bytesMin, path }) => ({
    reason: `${service} would start without the files that container ${containerName(container)} has in ${path} (at least ${formatBytes(bytesMin)}), which is not a mount`,
    remedy:
      "they are kept as an old copy; to use them afterwards, mount a volume at that path, and run the 'swarmctl volume revert' command that the adoption prints",
    risk: nameRisk("drop", service, path),
  }));
}
