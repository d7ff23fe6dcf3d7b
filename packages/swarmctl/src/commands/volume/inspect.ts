import { formatVolume } from "../../format/volumes.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findVolume } from "../../operations/find-object.ts";
import { loadNodeNames } from "../../operations/load-names.ts";
import { type InspectFlags, inspectAll, inspectFlags } from "../../output/inspect-output.ts";

export const volumeInspect: AnyCommand = defineCommand<InspectFlags>({
  summary: "Show details of volumes",
  argument: { name: "volume", completes: "volume", isVariadic: true },
  flags: inspectFlags,
  run: (context, input) =>
    inspectAll(context, input, {
      find: (wanted) => findVolume(context, wanted),
      makeText: async (volume) => formatVolume(volume, await loadNodeNames(context)),
      toDocker: ({ toDockerVolume }, volume) => toDockerVolume(volume),
    }),
});
