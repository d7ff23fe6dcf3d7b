import { formatShellLine } from "@swarmkit/spec/parse";
import { CommandExit, exitCodes, usageError } from "../base/errors.ts";
import { refuseOnWindows } from "../base/windows.ts";
import { type ReportFlags, reportFlags, writeReport } from "../cli/print/inspect-output.ts";
import { sshArguments } from "../client/ssh/target.ts";
import { diagnoseHost } from "../hosts/doctor/diagnose-host.ts";
import { formatReport } from "../hosts/doctor/format-report.ts";
import { type AnyCommand, defineCommand } from "../operations/command/define-command.ts";

interface DoctorFlags extends ReportFlags {
  readonly quiet: boolean;
}

export const doctorCommand: AnyCommand = defineCommand<DoctorFlags>({
  summary: "Check this host for problems and suggest fixes",
  examples: [["Run all checks, including those that need root", "sudo swarmctl doctor"]],
  flags: {
    ...reportFlags,
    quiet: {
      kind: "switch",
      short: "q",
      summary: "print nothing; report the result in the exit code",
    },
  },
  async run(context, { flags }) {
    refuseOnWindows("cannot check this host", "host");
    const { address, ssh } = context.findPlace();
    if (process.platform === "darwin") {
      throw usageError(
        "cannot check this host",
        "doctor checks only the host that it runs on, and swarmd requires Linux",
        "run 'ssh HOST swarmctl doctor', or 'swarmctl up HOST --dry-run' for a new host",
      );
    }
    if (address !== undefined) {
      throw usageError(
        `cannot check ${address} from here`,
        "doctor checks only the host that it runs on",
        "run it on that host, or 'swarmctl --context default doctor' for this host",
      );
    }
    if (ssh !== undefined) {
      const line = formatShellLine(["ssh", ...sshArguments(ssh), "swarmctl", "doctor"]);
      throw usageError(
        `cannot check ${ssh.host} from here`,
        "doctor checks only the host that it runs on",
        `run '${line}', or 'swarmctl --context default doctor' for this host`,
      );
    }
    const { facts, report } = await diagnoseHost(context);
    if (flags.quiet !== true) {
      await writeReport(context, flags, report, () =>
        formatReport(report, facts, context.widthMax),
      );
    }
    if (report.isBlocked) throw new CommandExit(exitCodes.failed);
  },
});
