// Runs a provider. docs/reference/node-providers.md is the contract.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { formatCloudInit } from "@swarmkit/spec/swarmd-settings";
import type { Millis } from "../../../core/lib/time.ts";
import type { GroupResult, ProviderJob } from "../../../core/node-groups/jobs.ts";
import { providerNamePattern } from "../../../core/node-groups/requests.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { startAsUsual } from "../../base/priority.ts";
import { signalGroup } from "../../base/signal-group.ts";

const timeoutsMs = { list: 20_000, delete: 10 * 60_000 } as const;
const killDelayMs: Millis = 5000;
/** A daemon that the provider has started may keep its output open. */
const outputDelayMsMax: Millis = 1000;
const listingCharactersMax = 1024 * 1024;
const errorTailCharacters = 8192;
const errorCharactersMax = 300;
/** The rest of swarmd's environment can hold its unlock key. */
const inheritedVariables = /^(PATH|HOME|TMPDIR|(HTTPS?|NO)_PROXY)$/i;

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
    const { code = "", message } = error as NodeJS.ErrnoException;
    const causes: Readonly<Record<string, string>> = {
      ENOENT: `${path} or its interpreter does not exist, or it has Windows line endings`,
      EACCES: `${path} is not executable`,
    };
    return {
      error: `'${provider} ${job.kind}' failed on ${context.hostname}: ${causes[code] ?? message}`,
    };
  }
}

/** Rejects other formats, in which every machine would seem to be gone. */
function parseListing(output: string): readonly string[] {
  const lines = output.split("\n").map((line) => line.trim());
  const invalid = lines.findIndex((line) => !/^[\w.-]{0,253}$/.test(line));
  if (invalid >= 0) throw new Error(`line ${invalid + 1} of its output is not a machine name`);
  return [...new Set(lines.filter(Boolean).map((name) => name.toLowerCase()))];
}

async function run(
  path: string,
  job: ProviderJob,
  context: ProviderContext,
  signal: AbortSignal,
): Promise<string> {
  signal.throwIfAborted();
  const { clock, directory: cwd } = context;
  const words = job.kind === "list" ? [job.kind] : [job.kind, job.name];
  const child = startAsUsual(() =>
    spawn(path, words, { cwd, detached: true, env: toEnvironment(job, context) }),
  );
  await once(child, "spawn");
  let [output, errors, cause] = ["", "", ""];
  const stop = (why: string): void => {
    if (cause !== "") return;
    cause = why;
    signalGroup(child.pid, "SIGTERM");
    clock.setTimer(clock.now() + killDelayMs, () => signalGroup(child.pid, "SIGKILL"));
  };
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    if (output.length + text.length > listingCharactersMax) stop("its output is too long");
    else if (job.kind === "list") output += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    // A provider that traces its commands prints the token.
    errors = (errors + text).replaceAll(/SWMTKN-[\w-]{78}/g, "TOKEN").slice(-errorTailCharacters);
  });
  // A provider need not read its input.
  child.stdin.on("error", () => undefined).end(toUserData(job, context));
  const timeoutMs = job.kind === "create" ? job.group.joinTimeoutMs : timeoutsMs[job.kind];
  const cancelTimer = clock.setTimer(clock.now() + timeoutMs, () =>
    stop(`it did not finish within ${timeoutMs / 1000} s`),
  );
  const abort = (): void => stop("it was canceled");
  signal.addEventListener("abort", abort);
  const [code, signalName] = await once(child, "exit");
  cancelTimer();
  signal.removeEventListener("abort", abort);
  const streams = [child.stdout, child.stderr];
  await waitAtMost(
    clock,
    outputDelayMsMax,
    Promise.allSettled(streams.map((stream) => finished(stream))),
  );
  for (const stream of streams) stream.destroy();
  if (code === 0 && cause === "") return output;
  const lastLine = errors
    .trim()
    .split("\n")
    .at(-1)
    ?.replaceAll(/[\p{Cc};]/gu, " ")
    .slice(0, errorCharactersMax);
  throw new Error(cause || lastLine || `it exited with ${signalName ?? `code ${code}`}`);
}

function toEnvironment(
  job: ProviderJob,
  { clusterId, managers }: ProviderContext,
): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => inheritedVariables.test(name));
  const options = Object.entries(job.group.options).map(([key, value]) => [
    `SWARMKIT_OPTION_${key.toUpperCase().replaceAll("-", "_")}`,
    value,
  ]);
  return {
    ...Object.fromEntries([...inherited, ...options]),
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
