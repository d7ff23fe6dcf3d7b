// How text looks on a terminal. Commands write plain text and name a style, which is applied after the text has been
// escaped. So no text, whatever its source, can contain an escape sequence of its own.

const codes = { bad: 31, good: 32, warning: 33, accent: 36, strong: 1, dim: 2 } as const;

export type Tone = keyof typeof codes;

export type Paint = (tone: Tone, text: string) => string;

/** Rewrites printable text for a terminal. It must not make a line longer. */
export type Style = (text: string, paint: Paint) => string;

export const inColor: Paint = (tone, text) => `\u001b[${codes[tone]}m${text}\u001b[0m`;
export const withoutColor: Paint = (_, text) => text;

/** The marks in front of a finished step, as in Docker Compose. Patterns spell them as escapes, which keeps the bundle ASCII. */
export const marks = { good: "✔", warning: "!", bad: "✘" } as const;

/** Paints what each pattern matches. `^` and `$` refer to lines, and the first of two overlapping matches wins. */
export function highlight(patterns: Partial<Record<Tone, RegExp>>): Style {
  const tones = Object.keys(patterns) as Tone[];
  const source = tones.map((tone) => `(?<${tone}>${patterns[tone]?.source})`).join("|");
  return (text, paint) =>
    text.replace(new RegExp(source, "gm"), (match, ...rest) => {
      const groups: Partial<Record<Tone, string>> = rest.at(-1);
      const tone = tones.find((it) => groups[it] !== undefined);
      return tone === undefined ? match : paint(tone, match);
    });
}

/** Keeps 12 digits of each image's digest, as Docker does. The result identifies an image, but cannot be pulled. */
export function shortenDigests(text: string): string {
  return text.replace(/(?<=@sha256:[0-9a-f]{12})[0-9a-f]{52}\b/g, "");
}

export function withShortDigests(style: Style): Style {
  return (text, paint) => style(shortenDigests(text), paint);
}

/** The default for stderr. It keeps digests, because a remedy may have a command to copy. */
export const messageStyle: Style = highlight({
  bad: /^(?:Error:|Risk:|\u2718)/,
  warning: /^(?:Warning:|!(?= ))/,
  accent: /^Note:|(?<=^ {2})Fix:/,
  good: /^\u2714/,
});

export const lastLineStyle: Style = highlight({
  good: /^\u2714[^(]*[^( ]/,
  warning: /^![^(]*[^( ]/,
  bad: /^\u2718[^(]*[^( ]/,
  accent: /\bhttps?:\/\/\S+/,
});

/** The first line is the header. */
export const tableStyle: Style = highlight({
  strong: /(?<![\s\S]).+/,
  dim: /^-[- ]*$/,
  bad: /(?<= {2})(?:FAILED|REJECTED|ORPHANED|DOWN|UNREACHABLE|failed|overdue)\b|\(unhealthy\)/,
  warning: /(?<= {2})(?:PENDING|PREPARING|STARTING|DRAIN|PAUSE|UNKNOWN)\b/,
  good: /(?<= {2})(?:RUNNING|READY|COMPLETE|ok)\b/,
});

export const planStyle: Style = withShortDigests(
  highlight({ good: /^\+ \S+/, warning: /^~ \S+/, bad: /^- \S+/, dim: /^\d+ unchanged$/ }),
);

export const helpStyle: Style = highlight({
  strong: /^Usage:|^[A-Z][^:\n]*:$/,
  accent: /(?<=^ {2})(?:-\w, )?--?[\w-]+(?= )/,
  dim: /(?<=^ {2})# .*/,
});
