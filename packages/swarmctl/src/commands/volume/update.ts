import type { VolumeSpec } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import { formatShellLine } from "@swarmkit/spec/parse";
import { CliError, usageError } from "../../base/errors.ts";
import {
  applyLabelFlags,
  hasLabelFlags,
  type LabelFlags,
  labelFlags,
} from "../../cli/flags/label-flags.ts";
import { changeNewest } from "../../operations/change-newest.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findVolume } from "../../operations/find-object.ts";
import { type AvailabilityFlags, availabilityFlags } from "./availability-flags.ts";

export const volumeUpdate: AnyCommand = defineCommand<AvailabilityFlags & LabelFlags>({
  summary: "Update a volume's availability or labels",
  argument: { name: "volume", completes: "volume" },
  flags: { ...availabilityFlags, ...labelFlags },
  async run(context, { names: [wanted], flags }) {
    if (flags.availability === undefined && !hasLabelFlags(flags)) {
      const remedy = "use --availability, --label-add or --label-rm";
      throw usageError(
        "nothing to update",
        "only the availability and labels can be changed",
        remedy,
      );
    }
    const seen = await findVolume(context, wanted);
    const change = (spec: VolumeSpec): VolumeSpec => ({
      ...spec,
      annotations: { ...spec.annotations, labels: applyLabelFlags(spec.annotations.labels, flags) },
      availability: flags.availability ?? spec.availability,
    });
    if (isEqual(change(seen.spec), seen.spec)) {
      throw new CliError("failed", {
        what: `no change for volume ${wanted}`,
        why: "it already has these settings",
        remedy: `run 'swarmctl volume inspect ${formatShellLine([wanted])}' to see its settings`,
      });
    }
    await changeNewest(seen, {
      look: () => findVolume(context, seen.id),
      write: ({ id: volumeId, meta, spec }) =>
        context.client.call("UpdateVolume", {
          volumeId,
          volumeVersion: meta.version,
          spec: change(spec),
        }),
    });
  },
});
