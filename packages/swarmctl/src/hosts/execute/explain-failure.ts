// Explains a failure on a remote host from the output of ssh and of the programs it ran.
import { readLastAdvice } from "@swarmkit/spec/text";
import { explainSshEnd } from "../../client/ssh/explain-ssh.ts";
import type { SshAnswer } from "../../client/ssh/run-script.ts";
import type { DesiredHost } from "../up/desired-host.ts";

export interface FailureDetails {
  readonly what: string;
  readonly why: string;
  readonly remedy: string;
}

/** Explains a non-zero exit code. 255 means that ssh itself failed. */
export function explainFailure(
  { target }: DesiredHost,
  step: string,
  answer: SshAnswer,
): FailureDetails {
  if (answer.exitCode === 255) return explainSshEnd(answer.errors, target).parts;
  const { cause, remedy } = readLastAdvice(answer.errors);
  const last = cause || `exit code ${answer.exitCode} and no message`;
  const why = readJsonError(last) ?? last;
  return {
    what: `cannot ${step}`,
    why,
    remedy: remedy || "fix the error, then run the command again",
  };
}

/** With `--format json`, swarmctl prints its error as JSON. Its remedy is omitted, because it is meant for local use. */
function readJsonError(line: string): string | undefined {
  try {
    const { what, why } = (JSON.parse(line) as { readonly error: Partial<FailureDetails> }).error;
    return what && why ? `${what}: ${why}` : what;
  } catch {
    return undefined;
  }
}
