import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { formatVolume } from "../../format/volumes.ts";
import { findVolume } from "../find-object.ts";
import { type InspectFlags, inspectAll, inspectFlags } from "../inspect-output.ts";
import { loadNodeNames } from "../load-names.ts";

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
