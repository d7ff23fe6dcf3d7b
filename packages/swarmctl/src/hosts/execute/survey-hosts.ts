import { CliError } from "../../base/errors.ts";
import { inTurns } from "../../base/in-turns.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { DesiredHost } from "../up/desired-host.ts";
import type { Obstacle } from "../up/preflight.ts";
import { readSurvey, type SurveyedHost, surveyScriptFor } from "../up/survey.ts";
import { explainFailure } from "./explain-failure.ts";
import type { Progress } from "./progress.ts";

/** The most concurrent ssh connections. More would be limited by the local CPU. */
export const hostsAtOnceMax = 16;

export interface Survey {
  readonly hosts: readonly SurveyedHost[];
  /** The hosts that could not be inspected. */
  readonly unreached: readonly Obstacle[];
}

/** Inspects every host without changing it. */
export async function surveyHosts(
  {
    environment,
    hosts: { run },
    now,
    signal,
  }: Pick<CommandContext, "environment" | "hosts" | "now" | "signal">,
  wanted: readonly DesiredHost[],
  progress: Progress,
): Promise<Survey> {
  const hosts: SurveyedHost[] = [];
  const unreached: Obstacle[] = [];
  const answers = await inTurns(wanted, hostsAtOnceMax, async (host) => {
    const answer = await progress.during(host.name, "check", () =>
      run(host.target, { script: surveyScriptFor(host) }),
    );
    return { host, answer, nowMs: now() };
  });
  checkInterruption({ signal });
  for (const { host, answer, nowMs } of answers) {
    if (answer.exitCode === 0) hosts.push(readSurvey(host, answer.output, nowMs));
    else {
      const { what, why, remedy } = explainFailure(host, "check the host", answer);
      const lacksAgent = environment["SUDO_USER"] && answer.errors.includes("Permission denied");
      const more = lacksAgent ? "; to use your SSH agent, run this command without sudo" : "";
      unreached.push({ host: host.name, what, why, remedy: remedy + more });
    }
  }
  return { hosts, unreached };
}

/** Throws CliError after Ctrl-C, which kills every ssh process, so their failures say nothing about the hosts. */
export function checkInterruption({ signal }: Pick<CommandContext, "signal">): void {
  if (!signal.aborted) return;
  throw new CliError("interrupted", {
    what: "interrupted",
    why: "the changes may have been applied to only some hosts; a host that was restarting completes or rolls back its change on its own",
    remedy: "run the same command again to finish the remaining steps",
  });
}
