// Classic Swarm's patterns: a glob with `*`, which must match the whole text, or `/expression/`, which may match a part.
// Both take linear time, because they run on the leader and any user of the API can write them.
import { RE2JS } from "re2js";
import { accept, type Parsed, refuse } from "../parse/parsed.ts";

export type Pattern = (text: string) => boolean;

const patternLengthMax = 256;
/** A short expression such as `(a{30}){30}` compiles to a large program, and matching time grows with it. */
const programSizeMax = 1000;

export function compilePattern(source: string): Parsed<Pattern> {
  if (source.length > patternLengthMax) {
    return refuse(`a pattern is longer than ${patternLengthMax} characters`, "use a shorter one");
  }
  if (!source.startsWith("/")) return accept(toGlob(source.split("*")));
  if (source.length < 3 || !source.endsWith("/")) {
    return refuse(`${source} is not a complete regular expression`, "write it as /EXPRESSION/");
  }
  try {
    const expression = RE2JS.compile(source.slice(1, -1));
    if (expression.programSize() <= programSizeMax)
      return accept((text) => expression.matcher(text).find());
    return refuse(`${source} is too complex`, "use smaller repetition counts");
  } catch (error) {
    const why = (error instanceof Error ? error.message : "").replace("error parsing regexp: ", "");
    return refuse(
      `${source} is not a valid regular expression (${why})`,
      "use RE2 syntax, which has no lookaround or backreferences",
    );
  }
}

/** `parts` are the texts between the stars. */
function toGlob([first = "", ...rest]: readonly string[]): Pattern {
  const last = rest.pop();
  if (last === undefined) return (text) => text === first;
  return (text) => {
    let position = text.startsWith(first) ? first.length : -1;
    for (const part of rest) {
      const found = position < 0 ? -1 : text.indexOf(part, position);
      position = found < 0 ? -1 : found + part.length;
    }
    return position >= 0 && text.length - last.length >= position && text.endsWith(last);
  };
}
