import { getCodec } from "@swarmkit/proto";
import type { ServiceSpec } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { toCronTemplate } from "@swarmkit/spec/releases";
import { usageError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../cli/flags/wait-flags.ts";
import type { Values } from "../../cli/service-settings/setting.ts";
import { findChange, flagsOf } from "../../cli/service-settings/table.ts";
import { submit } from "../../operations/admission.ts";
import {
  type AnyCommand,
  defineCommand,
  flagName,
} from "../../operations/command/define-command.ts";
import { type MessageFlag, messageFlag, recordMessage } from "../../operations/history/messages.ts";
import { findNestedVolumes } from "../../operations/local-data/check-image-volumes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { tellUnpacked } from "./tell-unpacked.ts";

const letters = "abcdefghijkmnpqrstuvwxyz23456789";
const endingLength = 5;
/** Longer names make lists hard to read. */
const imagePartMax = 30;

export const serviceCreate: AnyCommand = defineCommand<DryRunFlags & MessageFlag & WaitFlags>({
  summary: "Create a service",
  examples: [
    [
      "Run three replicas, published on port 8080",
      "swarmctl service create --name web --replicas 3 -p 8080:80 nginx:1.29",
    ],
    [
      "Serve a host name through the gateway",
      "swarmctl service create --name shop --route shop.example.com:8080 shop:1",
    ],
    [
      "Keep a service on the node that has its data",
      "swarmctl service create --name cache --volume cache:/data \\\n  --sticky-volumes redis:7",
    ],
    [
      "Run a command every night",
      "swarmctl service create --name report --cron '30 2 * * *' shop:1 ./report",
    ],
  ],
  moreArguments: [
    { name: "image", endsFlags: true },
    { name: "argument", isVariadic: true },
  ],
  flags: { ...flagsOf("create"), ...messageFlag, ...dryRunFlags, ...waitFlags },
  async run(context, { flags, more }) {
    if (flags.quiet !== true)
      context.tell(explainMisplaced(more.includes("--dry-run") ? "--dry-run" : more[1]));
    const change = await findChange(context, addWords(flags, more));
    const changed = toCronTemplate(change(newSpec()));
    const { annotations, task } = changed;
    const name = annotations.name || makeServiceName(task.container?.image ?? "", context.random);
    const spec = { ...changed, annotations: { ...annotations, name } };
    if (flags.quiet !== true) tellUnpacked(context, spec, undefined);
    if (isDryRun(flags)) return await showTaskPlan(context, flags, [{ createService: { spec } }]);
    const { service } = await submit(context, "CreateService", { spec });
    context.write(`${service?.id ?? ""}\n`);
    await recordMessage(context, flags, undefined, service);
    await waitAsFlagged(context, flags, { service });
    if (flags.detach !== true) printFindings(context, await findNestedVolumes(context, [spec]));
  },
});

/**
 * Warns about a service flag after the image. As in Docker, everything after the image is passed to the container,
 * although other commands accept flags anywhere.
 */
function explainMisplaced(word = ""): string {
  const [name] = word.split("=");
  const isOurs = Object.keys({ ...flagsOf("create"), ...messageFlag, ...dryRunFlags }).some(
    (key) => flagName(key) === name,
  );
  return isOurs
    ? `Note: ${name} comes after the image, so it is passed to the container; put service flags before the image\n`
    : "";
}

function newSpec(): ServiceSpec {
  const [task, replicated] = [{ container: {} }, { replicas: 1 }];
  // Docker's client also sets the endpoint mode, and --format templates read it.
  return getCodec("ServiceSpec").create({ task, replicated, endpoint: { mode: "VIP" } });
}

/** The image and its arguments can be positional, as in Docker, or given with --image and --args. */
function addWords(flags: Values, [image, ...args]: readonly string[]): Values {
  // An unset shell variable expands to an empty argument.
  if (image === undefined || image.trim() === "") {
    if (image === undefined && flags["image"] !== undefined) return flags;
    const remedy = "specify it after all flags, or with --image <image>";
    throw usageError("the image is missing", "every service requires one", remedy);
  }
  if (flags["image"] !== undefined) {
    const why = `both --image ${flags["image"]} and the argument ${image} were given`;
    const remedy = "omit --image, or pass arguments with --args";
    throw usageError("the image is specified twice", why, remedy);
  }
  if (args.length === 0) return { ...flags, image };
  if (flags["args"] !== undefined) {
    const why = "both --args and arguments after the image were given";
    throw usageError("the arguments are specified twice", why, "omit --args");
  }
  return { ...flags, image, args };
}

/**
 * Generates a service name from its image, such as `nginx-k7f2q`. Docker generates missing names on the manager, but Go
 * SwarmKit and swarmd require one. `random` returns a number in [0, 1).
 */
function makeServiceName(image: string, random: () => number): string {
  const repository = parseImageName(image)?.repository ?? "";
  const begin = (repository.split("/").at(-1) ?? "")
    .replace(/[^A-Za-z0-9]+/g, "-")
    .slice(0, imagePartMax)
    .replace(/^-+|-+$/g, "");
  const ending = Array.from(
    { length: endingLength },
    () => letters[Math.floor(random() * letters.length)],
  );
  return `${begin || "service"}-${ending.join("")}`;
}
