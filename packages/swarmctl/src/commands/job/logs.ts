import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { findService } from "../find-object.ts";
import { type LogFlags, logFlags } from "../log-flags.ts";
import { showLogs } from "../show-logs.ts";
import { findLatestRun, isPlainJob } from "./find-runs.ts";

export const jobLogs: AnyCommand = defineCommand<LogFlags>({
  summary: "Show the logs of a run, or of the latest run of a job or pre-deploy hook",
  argument: { name: "job", completes: "service" },
  flags: logFlags,
  async run(context, { names: [wanted], flags }) {
    const service = await findService(context, wanted);
    const serviceIds = [
      isPlainJob(service) ? service.id : (await findLatestRun(context, service)).serviceId,
    ];
    const { tasks } = await context.client.call("ListTasks", { filters: { serviceIds } });
    await showLogs(context, {
      what: wanted,
      selector: { serviceIds, nodeIds: [], taskIds: [] },
      tasks,
      flags,
    });
  },
});
