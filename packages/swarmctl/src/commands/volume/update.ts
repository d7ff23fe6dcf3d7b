import { CliError, usageError } from "../../base/errors.ts";
import {
  applyLabelFlags,
  hasLabelFlags,
  type LabelFlags,
  labelFlags,
} from "../../flags/label-flags.ts";
import { formatKeyValues } from "../../format/key-values.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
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
    const { id, meta, spec } = await findVolume(context, wanted);
    const { availability = spec.availability } = flags;
    const labels = applyLabelFlags(spec.annotations.labels, flags);
    const isSame =
      availability === spec.availability &&
      formatKeyValues(labels) === formatKeyValues(spec.annotations.labels);
    if (isSame) {
      throw new CliError("failed", {
        what: `no change for volume ${wanted}`,
        why: "it already has these settings",
        remedy: `run 'swarmctl volume inspect ${wanted}' to see its settings`,
      });
    }
    const annotations = { ...spec.annotations, labels };
    await context.client.call("UpdateVolume", {
      volumeId: id,
      volumeVersion: meta.version,
      spec: { ...spec, annotations, availability },
    });
  },
});
