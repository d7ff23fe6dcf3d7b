import { inTurns } from "../../commands/in-turns.ts";
import type { CommandContext } from "../../context.ts";
import { CliError } from "../../errors.ts";
import type { Obstacle } from "../up/find-obstacles.ts";
import { readSurvey, type SurveyedHost, surveyScript } from "../up/survey.ts";
import type { WantedHost } from "../up/wanted-host.ts";
import { explainAnswer } from "./explain-answer.ts";
import type { Progress } from "./progress.ts";

/** Connections that are open together: more would wait for this machine's own processor. */
export const hostsAtOnceMax = 16;

export interface Survey {
  readonly hosts: readonly SurveyedHost[];
  /** Hosts that could not be asked. */
  readonly unreached: readonly Obstacle[];
}

/** Asks every host how it is, and changes none. */
export async function surveyHosts(
  { hosts: { run }, now, signal }: Pick<CommandContext, "hosts" | "now" | "signal">,
  wanted: readonly WantedHost[],
  progress: Progress,
): Promise<Survey> {
  const hosts: SurveyedHost[] = [];
  const unreached: Obstacle[] = [];
  const answers = await inTurns(wanted, hostsAtOnceMax, async (host) => {
    const answer = await progress.during(host.name, "check", () =>
      run(host.target, { script: surveyScript }),
    );
    return { host, answer, nowMs: now() };
  });
  checkInterruption({ signal });
  for (const { host, answer, nowMs } of answers) {
    if (answer.exitCode === 0) hosts.push(readSurvey(host, answer.output, nowMs));
    else unreached.push({ host: host.name, ...explainAnswer(host, "be checked", answer) });
  }
  return { hosts, unreached };
}

/** Whoever pressed Ctrl-C has cut off every ssh, which says nothing about the hosts. Throws CliError then. */
export function checkInterruption({ signal }: Pick<CommandContext, "signal">): void {
  if (!signal.aborted) return;
  throw new CliError("interrupted", {
    what: "interrupted",
    why: "some hosts may have changed and others not; a host that was restarting completes or undoes its change by itself",
    remedy: "run the same command again: it does what is left",
  });
}
