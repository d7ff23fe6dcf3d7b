// Names the directories that a move or a backup leaves out although nobody has marked them.
import {
  findLabels,
  isProjectPath,
  listAssumedScratch,
  protectsData,
} from "@swarmkit/spec/data-model";
import type { VolumeUser } from "@swarmkit/spec/local-data";
import { describeScratch } from "../../format/local-data/scratch.ts";
import type { CommandContext } from "../command/context.ts";
import { readLocalData } from "./requests.ts";

export async function tellScratchPaths(
  { client, report }: CommandContext,
  users: readonly VolumeUser[],
): Promise<void> {
  const suspects = users.filter((it) => listAssumedScratch(it.spec).length > 0);
  if (suspects.length === 0) return;
  const found = await readLocalData(client, (state) =>
    suspects.flatMap((user) => {
      const labels = findLabels(state, user);
      if (!protectsData(state, labels)) return [];
      const paths = listAssumedScratch(user.spec, labels, (it) => isProjectPath(state, user, it));
      return { name: user.serviceAnnotations.name, paths };
    }),
  );
  if (found.some(({ paths }) => paths.length > 0)) report(describeScratch(found));
}
