import { usageError } from "../../base/errors.ts";
import { choiceFlag } from "../../cli/flags/choice-flag.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  flagName,
} from "../../operations/command/define-command.ts";
import type { ImageLookup } from "../../stack/load/find-images.ts";
import { projectFlags } from "../../stack/project/find-project.ts";
import { stackDeploy } from "../stack/deploy.ts";
import { servicesArgument } from "./find-services.ts";

/** In addition to those of `stack deploy`. */
interface Flags {
  readonly projectName: string;
  readonly pull: ImageLookup;
  readonly removeOrphans: boolean;
  readonly noDeps: boolean;
  readonly wait: boolean;
}

/** These act on the stack as a whole. */
const wholeStackFlags = ["prune", "removeOrphans", "adopt", "home"];

const flagRecords: FlagRecords<Flags> = {
  projectName: projectFlags.projectName,
  pull: choiceFlag<ImageLookup>("same as --resolve-image always, changed or never", {
    always: "always",
    missing: "changed",
    never: "never",
  }),
  removeOrphans: { kind: "switch", summary: "same as --prune" },
  noDeps: { kind: "switch", summary: "do not create the named services' missing dependencies" },
  wait: { kind: "switch", isHidden: true, summary: "wait for the tasks, which is the default" },
};

export const projectDeploy: AnyCommand = defineCommand<Flags>({
  summary: "Deploy the Compose project in this directory, or some of its services",
  examples: [
    ["Build and deploy all services", "swarmctl deploy"],
    ["Deploy one service, and leave the others as they are", "swarmctl deploy web"],
    ["Merge two files, and name the stack", "swarmctl deploy -f compose.yaml -f live.yaml -p shop"],
  ],
  moreArguments: [servicesArgument],
  flags: { ...stackDeploy.flags, ...flagRecords },
  async run(context, { more: keys, flags, names }) {
    const { noDeps, projectName, pull, removeOrphans, wait } = flags;
    const [whole] =
      Object.entries(flags).find(([key, on]) => on && wholeStackFlags.includes(key)) ?? [];
    if (whole !== undefined && keys.length > 0)
      throw usageError(
        `${flagName(whole)} cannot be used with service names`,
        "it affects the other services too",
        "omit the flag, or deploy all services",
      );
    await stackDeploy.run(context, {
      names,
      more: projectName === undefined ? [] : [projectName],
      flags: {
        ...flags,
        ...(pull && { resolveImage: pull }),
        ...(removeOrphans && { prune: true }),
        ...(wait && { detach: false }),
        scope: { keys, addsDependencies: noDeps !== true },
      },
    });
  },
});
