import { version, versionText } from "../base/version.ts";
import { type AnyCommand, defineCommand } from "../framework/define-command.ts";
import { type ReportFlags, reportFlags, writeReport } from "../output/inspect-output.ts";

export const versionCommand: AnyCommand = defineCommand<ReportFlags>({
  summary: "Print the version",
  flags: reportFlags,
  async run(context, { flags }) {
    await writeReport(
      context,
      flags,
      { version },
      () => `${versionText}
`,
    );
  },
});
