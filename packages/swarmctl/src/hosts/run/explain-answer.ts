// What went wrong on another host, from what ssh and the programs there have said.
import { explainSshEnd } from "../../ssh/explain-ssh.ts";
import type { SshAnswer } from "../../ssh/run-script.ts";
import type { WantedHost } from "../up/wanted-host.ts";

export interface Trouble {
  readonly what: string;
  readonly why: string;
  readonly remedy: string;
}

/** For an answer whose exit code is not 0; 255 is ssh's own. */
export function explainAnswer({ target }: WantedHost, step: string, answer: SshAnswer): Trouble {
  if (answer.exitCode === 255) return explainSshEnd(answer.errors, target).parts;
  const lines = answer.errors.split(/\r?\n/).filter((line) => line.trim() !== "");
  const why = lines.at(-1)?.trim() ?? `exit code ${answer.exitCode} and no message`;
  return { what: `cannot ${step}`, why, remedy: "fix that, then run the command again" };
}
