import type { Service } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { listWritableMounts } from "@swarmkit/spec/backups";
import { formatShellLine } from "@swarmkit/spec/parse";
import { isCronJob, isUpdateHeld } from "@swarmkit/spec/releases";
import { CliError, usageError } from "../../base/errors.ts";
import { serviceName } from "../../format/names.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { tellSwarm } from "../../operations/name-swarm.ts";
import { findProfile, type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";
import { serviceRun } from "../service/run.ts";
import { type AttachFlags, attachFlags, chooseAttachment } from "./attach-flags.ts";
import { findOneMember, toKey } from "./find-services.ts";

interface Flags extends AttachFlags, ProjectFlags {
  readonly rm: boolean;
  readonly noDeps: boolean;
  readonly quiet: boolean;
}

// In Compose's `run`, -p publishes a port.
const { short: _, ...longNameFlag } = projectFlags.projectName;

const flagRecords: FlagRecords<Flags> = {
  ...attachFlags,
  rm: { kind: "switch", summary: "remove the task afterwards, which is always done" },
  noDeps: { kind: "switch", summary: "start no other service, which is never done" },
  quiet: { kind: "switch", short: "q", summary: "do not print the name of the swarm" },
  ...projectFlags,
  projectName: longNameFlag,
};

export const projectRun: AnyCommand = defineCommand<Flags>({
  summary: "Run a one-off command with the deployed version of a project's service",
  examples: [["Run a migration", "swarmctl run --rm web ./manage.py migrate"]],
  argument: { name: "service", completes: "service" },
  moreArguments: [{ name: "command", isVariadic: true, endsFlags: true }],
  flags: { ...serviceRun.flags, ...flagRecords },
  async run(context, { names: [name], more, flags }) {
    const { container, service } = await findOneMember(context, flags, name).catch(
      async (error: unknown) => {
        const isMissing = error instanceof CliError && error.kind === "not-found";
        const profile = isMissing ? await findProfile(context, flags, name) : undefined;
        throw profile === undefined ? error : notDeployed(name, profile);
      },
    );
    if (container !== undefined) {
      const why = `it is a sidecar of ${toKey(service)}`;
      throw usageError(`cannot run ${name}`, why, `use 'swarmctl exec ${name} COMMAND'`);
    }
    if (flags.quiet !== true) tellSwarm(context, `Service ${serviceName(service)}`);
    await serviceRun.run(context, {
      names: [serviceName(service)],
      more: more.length > 0 || "entrypoint" in flags ? more : findOwnCommand(service),
      flags: { ...flags, ...chooseAttachment(context, flags) },
    });
  },
});

/** Compose runs such a service from its files. Deployed as it is, a one-off tool would keep running. */
function notDeployed(name: string, profile: string): CliError {
  const line = formatShellLine(["swarmctl", "deploy", "--profile", profile, name]);
  return new CliError("not-found", {
    what: `cannot run ${name}`,
    why: "it has a profile, and is not deployed",
    remedy: `to deploy it without starting it, give it 'scale: 0', and run '${line}'`,
  });
}

/** Throws CliError unless the service has a command that can run beside its tasks. */
function findOwnCommand(service: Service): readonly string[] {
  const spec = (isUpdateHeld(service) ? service.previousSpec : undefined) ?? service.spec;
  const args = spec.task.container?.args ?? [];
  const hasRuns = isJob(spec) || isCronJob(spec);
  const isWriter = !hasRuns && listWritableMounts(spec).length > 0;
  if (args.length > 0 && !isWriter) return args;
  throw usageError(
    "the command is missing",
    isWriter
      ? "a second copy of the service's own program would write to its data"
      : "the service has no 'command' of its own",
    hasRuns
      ? `to run the job, use 'swarmctl job run ${serviceName(service)}'`
      : `add one, as in 'swarmctl run ${toKey(service)} sh'`,
  );
}
