import { shortenImageName } from "@swarmkit/spec";
import { stackOf } from "@swarmkit/spec/stack";
import { textFlag } from "../../cli/flags/flag-records.ts";
import {
  type FormatFlags,
  formatFlags,
  showsTable,
  writeList,
} from "../../cli/print/output-flags.ts";
import { shortenDigest } from "../../format/images.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { checkImages } from "../../operations/images/check-images.ts";

interface Flags extends FormatFlags {
  readonly all: boolean;
  readonly stack: string;
}

export const imageOutdated: AnyCommand = defineCommand<Flags>({
  summary: "List the services whose tag points to a newer image, or cannot be checked",
  examples: [["Check the services of one stack", "swarmctl image outdated --stack shop"]],
  moreArguments: [{ name: "service", completes: "service", isVariadic: true }],
  flags: {
    all: { kind: "switch", short: "a", summary: "also list the images that are up to date" },
    stack: textFlag("name", "check only the services of this stack"),
    ...formatFlags,
  },
  async run(context, { flags, more: names }) {
    const checked = await checkImages(context, { names, stack: flags.stack });
    const rows = checked.flatMap(({ images, service }) =>
      images
        .filter(({ state }) => flags.all === true || state !== "current")
        .map(({ container, image, latest, reason, state }) => ({
          id: service.id,
          service: service.spec.annotations.name,
          stack: stackOf(service) ?? "",
          container,
          image: shortenImageName(image),
          digest: image.split("@")[1] ?? "",
          latest,
          state,
          reason,
        })),
    );
    await writeList(context, flags, {
      objects: rows,
      makeTable: () => ({
        columns: ["Service", "Image", "State", "Digest", "Latest", "Reason"],
        rows: rows.map((row) => [
          row.container === "" ? row.service : `${row.service} (${row.container})`,
          row.image.replace(/@.*/, ""),
          row.state,
          shortenDigest(row.digest),
          shortenDigest(row.latest),
          row.reason,
        ]),
        spares: ["Digest", "Latest"],
      }),
    });
    if (!showsTable(flags)) return;
    if (rows.length === 0) context.tell("All images are up to date\n");
    if (rows.some(({ state }) => state === "outdated"))
      context.tell(
        "To release the newer images, run 'swarmctl image update' with services, --stack or --all\n",
      );
  },
});
