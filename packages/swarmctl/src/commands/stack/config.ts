import { CliError } from "../../base/errors.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { type FileFlags, fileFlags, filesOf } from "../../stack/load/file-flags.ts";
import { loadStackFiles } from "../../stack/load/load-files.ts";
import { loadPresent, ofStack } from "../../stack/present.ts";

interface Flags extends FileFlags {
  readonly skipInterpolation: boolean;
}

const flagRecords: FlagRecords<Flags> = {
  ...fileFlags,
  skipInterpolation: { kind: "switch", summary: "do not interpolate variables" },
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
      context.write(formatProject(fromSwarm({ ...present, name, services })));
      return;
    }
    const keepsVariables = flags.skipInterpolation === true;
    const { compose, loaded } = await loadStackFiles(context, flags, name, { keepsVariables });
    context.write(compose.formatProject(loaded.project, { keepsVariables }));
  },
});

function noStack(name: string): CliError {
  return new CliError("not-found", {
    what: `nothing found in stack: ${name}`,
    why: "the stack has no services",
    remedy: "run 'swarmctl stack ls' to list stacks, or use -f to specify Compose files",
  });
}
