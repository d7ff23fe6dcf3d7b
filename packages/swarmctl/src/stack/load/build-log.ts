// Folds Docker's build output into a few live lines, and prints all of it if the build fails.

import { CliError } from "../../base/errors.ts";
import { stripColors } from "../../format/printable.ts";
import { withDetails } from "../../format/progress.ts";
import { highlight } from "../../format/style.ts";
import type { CommandContext } from "../../operations/command/context.ts";

const liveLinesMax = 6;
const frameMs = 200;
/** At least this much of the log's end is kept. BuildKit itself keeps 2 MiB of each step. */
const logCharactersMin = 16 * 1024 * 1024;
/** The end of the log from which the live lines are taken. */
const tailCharactersMax = 8192;

const liveStyle = highlight({ dim: /^ {2}.+/ });

/** A user who has chosen the format of the build's output wants to see it. */
export function foldsBuilds({ environment, terminal }: CommandContext): boolean {
  return terminal !== undefined && (environment["BUILDKIT_PROGRESS"] || "auto") === "auto";
}

/** `build` passes Docker's output to its argument. */
export async function withFoldedLog<T>(
  context: CommandContext,
  title: string,
  build: (onOutput: (text: string) => void) => Promise<T>,
): Promise<T> {
  const { now, pause, report, terminal } = context;
  const [log, startedMs, over] = [new BuildLog(), now(), new AbortController()];
  const animate = async (): Promise<void> => {
    for (; !over.signal.aborted; await pause(frameMs, over.signal)) {
      const lines = log.listLastLines().map((line) => `  ${line}`);
      // Until Docker prints something, ssh may be asking for a password, and a new frame would erase the prompt.
      const elapsedMs = lines.length === 0 ? 0 : now() - startedMs;
      terminal?.showLive([withDetails(title, elapsedMs), ...lines], liveStyle);
    }
  };
  void animate();
  try {
    return await build((text) => log.add(text));
  } catch (error) {
    if (!(error instanceof CliError) || error.kind !== "interrupted")
      report(
        { kind: "log", title, lines: log.text.split("\n") },
        { tell: `${title}\n${log.text}` },
      );
    throw error;
  } finally {
    over.abort();
    terminal?.showLive([]);
  }
}

class BuildLog {
  #text = "";
  #tail = "";
  #isCut = false;

  add(text: string): void {
    this.#tail = (this.#tail + text).slice(-tailCharactersMax);
    this.#text += text;
    // Cutting copies the text, so it is not done for every chunk.
    if (this.#text.length <= 2 * logCharactersMin) return;
    this.#text = this.#text.slice(-logCharactersMin);
    this.#isCut = true;
  }

  listLastLines(): readonly string[] {
    return toLines(this.#tail)
      .filter((line) => line.trim() !== "")
      .slice(-liveLinesMax);
  }

  get text(): string {
    const note = this.#isCut ? ["(the start of the log is omitted)"] : [];
    return [...note, ...toLines(this.#text)].map((line) => `${line}\n`).join("");
  }
}

/** Of a line that a progress bar has overwritten, only the last version remains. */
function toLines(output: string): readonly string[] {
  const text = stripColors(output).trimEnd();
  if (text === "") return [];
  return text.split("\n").map((line) => line.split("\r").findLast(Boolean) ?? "");
}
