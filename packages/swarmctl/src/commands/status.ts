import { listReports } from "@swarmkit/spec/floating-ip";
import { excerptsMax, isPending, type Problem } from "@swarmkit/spec/problems";
import { CliError, CommandExit, exitCodes } from "../base/errors.ts";
import { type ReportFlags, reportFlags, writeReport } from "../cli/print/inspect-output.ts";
import { detail, formatDetails } from "../format/details.ts";
import { nameSome, nodeName } from "../format/names.ts";
import { toPrintable } from "../format/printable.ts";
import { formatReport } from "../format/tasks/task-explanation.ts";
import type { CommandContext } from "../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../operations/command/define-command.ts";
import { loadExcerpt } from "../operations/last-log-lines.ts";
import { listProblems } from "../operations/list-problems.ts";

/** For the effect, the cause and the remedy of a problem. `task why` prints more of the log. */
const briefLinesMax = 5;

export const statusCommand: AnyCommand = defineCommand<ReportFlags>({
  summary: "Show the swarm's health and problems; exit with 1 if it has any",
  examples: [
    ["Check whether anything needs attention", "swarmctl status"],
    ["Print the result for a monitoring script", "swarmctl status --format json"],
  ],
  flags: reportFlags,
  async run(context, { flags }) {
    const { client } = context;
    const [problems, listed, { services }] = await Promise.all([
      listProblems(context),
      client.call("ListNodes", {}),
      client.call("ListServices", {}),
    ]);
    const nodes = listed.nodes.filter((node) => !isPending(node));
    const silent = nodes.filter(({ status }) => status.state !== "READY");
    if (problems.length === 0 && silent.length > 0)
      throw new CliError("unavailable", {
        what: "cannot tell yet whether the swarm is healthy",
        why: `the leader has not heard from ${nameSome(silent.map(nodeName))}`,
        remedy: "try again in a few seconds, because nodes reconnect after a leader election",
      });
    const managers = nodes.flatMap(({ managerStatus }) => managerStatus ?? []);
    const reachable = managers.filter(({ reachability }) => reachability === "REACHABLE").length;
    const held = listReports(nodes).filter(({ role }) => role === "holder");
    const floatingIp = held[0] && {
      address: held[0].address,
      holders: held.map(({ node }) => nodeName(node)),
    };
    const report = {
      leader: nodes.filter(({ managerStatus }) => managerStatus?.leader).map(nodeName)[0] ?? "",
      managers: { reachable, total: managers.length },
      nodes: { ready: nodes.length - silent.length, total: nodes.length },
      services: { total: services.length },
      ...(floatingIp && { floatingIp }),
      problems: problems.map(({ logLines: _, ...problem }) => problem),
    };
    const summary = formatDetails([
      ...detail(0, "Leader", report.leader),
      ...detail(0, "Managers", `${reachable}/${managers.length} reachable`),
      ...detail(0, "Nodes", `${report.nodes.ready}/${nodes.length} ready`),
      ...detail(0, "Services", String(services.length)),
      ...detail(
        0,
        "Floating IP",
        floatingIp ? `${floatingIp.address} on ${nameSome(floatingIp.holders)}` : "",
      ),
      ...detail(0, "Problems", String(problems.length || "none")),
    ]);
    await writeReport(context, flags, report, async () =>
      [...(await formatProblems(context, problems)), summary].join("\n"),
    );
    if (problems.length > 0) throw new CommandExit(exitCodes.failed);
  },
});

/** The applications come first, because the first lines must tell whether they are up. */
function formatProblems(
  context: CommandContext,
  problems: readonly Problem[],
): Promise<readonly string[]> {
  const sorted = problems.toSorted((left, right) => rank(left) - rank(right));
  const quoting = sorted.filter(({ taskId }) => taskId !== "").slice(0, excerptsMax);
  return Promise.all(
    sorted.map(async (problem) => {
      const { code, logLines = [], reasons, severity, taskId, title } = problem;
      const log = quoting.includes(problem)
        ? await loadExcerpt(context, taskId)
        : logLines.map((line) => toPrintable(line));
      const heading = `${severity}: ${title} [${code}]`;
      return formatReport({ heading, reasons, log }, context.widthMax, briefLinesMax);
    }),
  );
}

function rank({ codes, kind, severity }: Problem): number {
  if (codes.includes("service-down")) return 0;
  return (severity === "error" ? 1 : 3) + Number(kind !== "service" && kind !== "release");
}
