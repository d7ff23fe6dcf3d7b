// Entry point of swarmd: parses the command line, runs the node and shuts it down on a signal.

import { forgetIdleMessages, idleMessagesMs } from "@swarmkit/proto";
import { formatAdvice, parseAdvice } from "@swarmkit/spec/text";
import { systemClock } from "../base/clock.ts";
import { SwarmdError } from "../base/errors.ts";
import { createLogger, type Logger } from "../base/log.ts";
import { messageOf } from "../base/message-of.ts";
import { findNativeProblem } from "../base/native-problem.ts";
import { goFirst } from "../base/priority.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import { runStandIn, startStandIn } from "../worker/network/dns/stand-in.ts";
import { setUpStandbyEverywhere } from "../worker/network/dns/standby.ts";
import { hasNetworks } from "../worker/network/namespaces.ts";
import { exitStatuses, exitStatusOf } from "./exit-status.ts";
import { unlockKeyVariable } from "./flag-sources.ts";
import { parseFlags } from "./flags.ts";
import { releaseMemoryWhenIdle } from "./idle-memory.ts";
import { SwarmNode } from "./node.ts";
import { ServiceManager } from "./service-manager.ts";
import { findStopReason } from "./stop-reason.ts";
import { tuneCollector } from "./tune-collector.ts";

/** Defined by the launcher of the bundled program. Saves the compiled code so that the next start is faster. */
declare const keepCompiled: (() => Promise<void>) | undefined;

async function main(): Promise<void> {
  let flags: SwarmdFlags;
  let warning: string | undefined;
  try {
    const command = parseFlags(process.argv.slice(2), process.env);
    // Child processes must not inherit the unlock key.
    delete process.env[unlockKeyVariable];
    if (command.kind === "print") {
      process.stdout.write(command.text);
      return;
    }
    if (command.kind === "prepare-upgrade") return await prepareUpgrade();
    if (command.kind === "dns-stand-in") return await standIn();
    ({ flags, warning } = command);
  } catch (error) {
    const mayPass = error instanceof SwarmdError && error.code === "listen-failed";
    fail(error, mayPass ? exitStatuses.failed : exitStatuses.misused);
  }
  const log = createLogger({ level: flags.logLevel });
  endOnDefects(log);
  goFirst();
  if (warning !== undefined) log.warn(warning);
  // Load the module now, before an upgrade can replace its file. Without it, the node still serves everything else.
  const problem = findNativeProblem();
  if (problem !== undefined) log.warn(`${problem.why}; ${problem.remedy}`);
  try {
    await run(flags, log);
  } catch (error) {
    fail(error, exitStatuses.failed);
  }
}

/** Run by the new release before the old swarmd is stopped. */
async function prepareUpgrade(): Promise<void> {
  const problem = findNativeProblem();
  if (problem !== undefined && (await hasNetworks()))
    fail(`${problem.why}; ${problem.remedy}`, exitStatuses.needsOperator);
  const count = await setUpStandbyEverywhere().catch((error) => fail(error, exitStatuses.failed));
  if (typeof keepCompiled === "function") await keepCompiled();
  if (count > 0) await startStandIn("dns-stand-in", systemClock);
  process.stdout.write(
    `Overlay networks that will queue DNS queries while swarmd restarts: ${count}\n`,
  );
}

async function keepDnsAnswering(log: Logger): Promise<void> {
  await startStandIn("dns-stand-in", systemClock).catch((error: unknown) =>
    log.warn("DNS queries will wait for the next swarmd", { reason: messageOf(error) }),
  );
}

async function standIn(): Promise<void> {
  goFirst();
  await runStandIn(systemClock);
  process.exit(0);
}

/**
 * Runs the node until a signal arrives, an error occurs or it leaves the swarm. In the first two cases tasks keep
 * running.
 */
async function run(flags: SwarmdFlags, log: Logger): Promise<void> {
  const stopping = Promise.withResolvers<void>();
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.once(signal, () => {
      log.info("shutting down; tasks keep running", { signal });
      stopping.resolve();
    });
  }
  const service = new ServiceManager({ clock: systemClock, log, environment: process.env });
  let hasLeft = false;
  const left = (): void => {
    log.info("this node has left the swarm; shutting down");
    hasLeft = true;
    stopping.resolve();
  };
  const fatal = (error: unknown): never => {
    service.end(`failed: ${formatFailure(error)}`);
    fail(error, exitStatusOf(error, { isSystemd: service.isListening }));
  };
  const node = new SwarmNode({ flags, log, left, fatal });
  service.follow(() => node.condition);
  await Promise.race([node.start(), stopping.promise]).catch(fatal);
  if (typeof keepCompiled === "function") void keepCompiled();
  tuneCollector();
  // The pause of a collection on a manager would delay Raft heartbeats.
  releaseMemoryWhenIdle(() => node.isWorker);
  setInterval(forgetIdleMessages, idleMessagesMs);
  await stopping.promise;
  const reason = await findStopReason();
  // Other supervisors do not say whether they will start swarmd again, and may kill its children.
  if (reason === "restart" && service.isListening && !hasLeft) await keepDnsAnswering(log);
  await node.stop(reason);
  service.end(hasLeft ? "left the swarm" : "stopped; tasks keep running");
  // Exit even if some handles are still open.
  process.exit(0);
}

/** An unhandled error leaves the state uncertain, so the process exits and its supervisor restarts it. */
function endOnDefects(log: Logger): void {
  for (const event of ["uncaughtException", "unhandledRejection"] as const) {
    process.on(event, (error: unknown) => {
      const stack = error instanceof Error ? error.stack : undefined;
      log.error("swarmd is exiting because of an internal error", { error: String(error), stack });
      process.exit(exitStatuses.failed);
    });
  }
}

/** Prints an error message and exits. */
function fail(error: unknown, status: number): never {
  process.stderr.write(`swarmd: error: ${formatFailure(error)}\n`);
  process.exit(status);
}

function formatFailure(error: unknown): string {
  const message = messageOf(error);
  if (!(error instanceof SwarmdError)) return message;
  // A log gets one line, because every release of `swarmctl up` and `doctor` reads only that line from the journal.
  if (!process.stderr.isTTY) return `${message} [${error.code}]`;
  const { cause, remedy } = parseAdvice(message, process.argv);
  return formatAdvice({ cause: `${cause} [${error.code}]`, remedy });
}

void main();
