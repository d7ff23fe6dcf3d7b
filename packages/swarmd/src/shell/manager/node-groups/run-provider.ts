// Runs a provider. docs/reference/node-providers.md is the contract.
import { join } from "node:path";
import { formatCloudInit } from "@swarmkit/spec/swarmd-settings";
import type { GroupResult, ProviderJob } from "../../../core/node-groups/jobs.ts";
import { providerNamePattern } from "../../../core/node-groups/requests.ts";
import type { Clock } from "../../base/clock.ts";
import { explainProgramError, runProgram } from "../run-program.ts";

const timeoutsMs = { list: 20_000, delete: 10 * 60_000 } as const;

export interface ProviderContext {
  readonly clock: Clock;
  readonly directory: string;
  readonly clusterId: string;
  /** This manager's name, for errors. */
  readonly hostname: string;
  readonly managers: readonly string[];
}

export async function runProvider(
  job: ProviderJob,
  context: ProviderContext,
  signal: AbortSignal,
): Promise<GroupResult> {
  const { provider } = job.group;
  const path = join(context.directory, provider);
  try {
    // The record can also be written through the resource API.
    if (!providerNamePattern.test(provider)) throw new Error("the name is invalid");
    return { names: parseListing(await run(path, job, context, signal)) };
  } catch (error) {
    const why = explainProgramError(path, error);
    return { error: `'${provider} ${job.kind}' failed on ${context.hostname}: ${why}` };
  }
}

/** Rejects other formats, in which every machine would seem to be gone. */
function parseListing(output: string): readonly string[] {
  const lines = output.split("\n").map((line) => line.trim());
  const invalid = lines.findIndex((line) => !/^[\w.-]{0,253}$/.test(line));
  if (invalid >= 0) throw new Error(`line ${invalid + 1} of its output is not a machine name`);
  return [...new Set(lines.filter(Boolean).map((name) => name.toLowerCase()))];
}

function run(
  path: string,
  job: ProviderJob,
  context: ProviderContext,
  signal: AbortSignal,
): Promise<string> {
  const call = {
    path,
    args: job.kind === "list" ? [job.kind] : [job.kind, job.name],
    cwd: context.directory,
    variables: toEnvironment(job, context),
    input: toUserData(job, context),
    timeoutMs: job.kind === "create" ? job.group.joinTimeoutMs : timeoutsMs[job.kind],
    keepsOutput: job.kind === "list",
    // A provider that traces its commands prints the token.
    mask: (text: string) => text.replaceAll(/SWMTKN-[\w-]{78}/g, "TOKEN"),
  };
  return runProgram(call, context.clock, signal);
}

function toEnvironment(
  job: ProviderJob,
  { clusterId, managers }: ProviderContext,
): Readonly<Record<string, string>> {
  const options = Object.entries(job.group.options).map(([key, value]) => [
    `SWARMKIT_OPTION_${key.toUpperCase().replaceAll("-", "_")}`,
    value,
  ]);
  return {
    ...Object.fromEntries(options),
    SWARMKIT_CLUSTER_ID: clusterId,
    SWARMKIT_GROUP: job.group.name,
    ...(job.kind === "create" && {
      SWARMKIT_JOIN_ADDR: managers.join(),
      SWARMKIT_JOIN_TOKEN: job.token,
    }),
  };
}

function toUserData(job: ProviderJob, { managers }: ProviderContext): string {
  if (job.kind !== "create" || job.group.packageUrl === "") return "";
  const settings = [`hostname=${job.name}`, ...job.group.settings.split("\n").filter(Boolean)];
  return formatCloudInit({ ...job.group, settings, managers, token: job.token });
}
