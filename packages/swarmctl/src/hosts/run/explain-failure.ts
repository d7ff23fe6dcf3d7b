// Explains a failure on a remote host from the output of ssh and of the programs it ran.
import { explainSshEnd } from "../../ssh/explain-ssh.ts";
import type { SshAnswer } from "../../ssh/run-script.ts";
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
  const lines = answer.errors.split(/\r?\n/).filter((line) => line.trim() !== "");
  const why = lines.at(-1)?.trim() ?? `exit code ${answer.exitCode} and no message`;
  return { what: `cannot ${step}`, why, remedy: "fix the error, then run the command again" };
}
