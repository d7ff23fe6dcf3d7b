import type { LoadedProject } from "@swarmkit/spec/compose";
import { CliError } from "../../base/errors.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { type FileFlags, fileFlags, filesOf } from "../../stack/load/file-flags.ts";
import { loadStackFiles } from "../../stack/load/load-files.ts";
import { loadPresent, ofStack } from "../../stack/present.ts";
import { projectFlags } from "../../stack/project/find-project.ts";

interface Flags extends FileFlags {
  readonly skipInterpolation: boolean;
  readonly projectName: string;
  readonly services: boolean;
  readonly quiet: boolean;
}

const flagRecords: FlagRecords<Flags> = {
  ...fileFlags,
  skipInterpolation: { kind: "switch", summary: "do not interpolate variables" },
  projectName: { ...projectFlags.projectName, isHidden: true },
  services: { kind: "switch", summary: "print only the names of the services" },
  quiet: { kind: "switch", short: "q", summary: "only check the files" },
};

export const stackConfig: AnyCommand = defineCommand<Flags>({
  summary: "Print the merged Compose files, or export a deployed stack as a Compose file",
  moreArguments: [{ name: "stack" }],
  flags: flagRecords,
  async run(context, { more: [name], flags }) {
    if (name !== undefined && filesOf(flags).length === 0) {
      const present = await loadPresent(context);
      const services = ofStack(present.services, name);
      if (services.length === 0) throw noStack(name);
      const { formatProject, fromSwarm } = await import("../../stack/load/compose.ts");
      const project = fromSwarm({ ...present, name, services });
      context.write(selectOutput(flags, project, formatProject(project)));
      return;
    }
    const keepsVariables = flags.skipInterpolation === true;
    const { compose, loaded } = await loadStackFiles(context, flags, name ?? flags.projectName, {
      keepsVariables,
    });
    const text = compose.formatProject(loaded.project, { keepsVariables });
    context.write(selectOutput(flags, loaded.project, text));
  },
});

function selectOutput(
  flags: FlagValues<Flags>,
  { services }: LoadedProject["project"],
  whole: string,
): string {
  if (flags.quiet === true) return "";
  return flags.services === true ? [...services.keys()].map((key) => `${key}\n`).join("") : whole;
}

function noStack(name: string): CliError {
  return new CliError("not-found", {
    what: `nothing found in stack: ${name}`,
    why: "the stack has no services",
    remedy: "run 'swarmctl stack ls' to list stacks, or use -f to specify Compose files",
  });
}
