// Has the Redis and Valkey servers of a protected task write their keys before a backup reads its files.

import type { Task } from "@swarmkit/proto/types";
import { backupExcludePolicy } from "@swarmkit/spec/backups";
import { findLabels, protectsData, roleOf } from "@swarmkit/spec/data-model";
import { readPolicy } from "@swarmkit/spec/policies";
import { planRedisSave, redisExit } from "@swarmkit/spec/redis";
import { messageOf } from "../../base/message-of.ts";
import type { JobContext } from "./job-context.ts";
import { TaskCommand } from "./task-command.ts";
import { listPrograms } from "./task-container.ts";

/** Returns why the files may lack what a server has in memory, or "". The job's timeout limits the wait. */
export async function flushRedis(context: JobContext, task: Task): Promise<string> {
  const view = context.store.view();
  const labels = findLabels(view, task);
  if (!protectsData(view, labels)) return "";
  const excluded = readPolicy(backupExcludePolicy, labels);
  const isData = (target: string): boolean =>
    roleOf(labels, { target }) !== "scratch" && !excluded.includes(target);
  for (const program of await listPrograms(context, task, isData)) {
    const save = planRedisSave(program, "save");
    if (save === undefined) continue;
    const command = new TaskCommand(context, task, save.words, {
      env: save.env,
      containerId: program.id,
    });
    try {
      await command.load([], "backup");
    } catch (error) {
      if (command.exitCode === redisExit.hasNoSnapshots) continue;
      return `Redis has not written its latest keys (${command.errorOutput || messageOf(error)})`;
    }
  }
  return "";
}
