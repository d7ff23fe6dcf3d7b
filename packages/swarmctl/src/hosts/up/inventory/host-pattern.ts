// Ansible's host ranges, such as web[01:20].example.com and db-[a:c].
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";

/** The most hosts in one pattern, and in a whole inventory. */
export const hostsMax = 10_000;
const wordCharactersMax = 1000;
const rangePattern = /^(.*?)\[([0-9]*|[a-zA-Z]):([0-9]+|[a-zA-Z])(?::([0-9]+))?\](.*)$/;
const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

/** Splits off a port. `web[1:3]:22` and `[fd00::1]:22` have one, but `fd00::1` does not. */
export function splitPort(word: string): readonly [pattern: string, port?: string] {
  const [, host, port] =
    /^\[(.+)\]:0*(\d+)$/.exec(word) ?? /^((?:[^:[\]]|\[[^\]]*\])+):0*(\d+)$/.exec(word) ?? [];
  return host === undefined || port === undefined ? [word] : [host, port];
}

/** Expands a pattern to host names. A pattern without a range expands to itself. */
export function expandPattern(word: string): Parsed<readonly string[]> {
  if (word.length > wordCharactersMax) {
    return refuse(`it is longer than ${wordCharactersMax} characters`, "use a shorter name");
  }
  let names: readonly string[] = [word];
  // Expand the ranges one at a time, from left to right.
  while (names.some((name) => rangePattern.test(name))) {
    const next: string[] = [];
    for (const name of names) {
      const range = readRange(name);
      if (range === undefined)
        return refuse("its range is empty or mixes letters and numbers", remedy);
      if (next.length + range.length > hostsMax) {
        return refuse(`it expands to more than ${hostsMax} hosts`, "use a shorter range");
      }
      next.push(...range);
    }
    names = next;
  }
  // An IPv6 address with a port also has brackets.
  const isAddress = /^\[[0-9a-f:.]+\](?::\d+)?$/i.test(word);
  if (/[[\]]/.test(names[0] ?? "") && !isAddress) return refuse("its range is invalid", remedy);
  return accept(names);
}

const remedy = "use a range such as web[01:20] or db-[a:c]";

function readRange(name: string): readonly string[] | undefined {
  const [, before = "", from = "", to = "", step = "1", after = ""] = rangePattern.exec(name) ?? [];
  const isNumber = /^\d*$/.test(from);
  if (isNumber !== /^\d+$/.test(to) || Number(step) === 0) return undefined;
  const toNumber = (end: string): number => (isNumber ? Number(end) : letters.indexOf(end));
  const [first, last] = [toNumber(from), toNumber(to)];
  if (first > last) return undefined;
  const names: string[] = [];
  for (let value = first; value <= last && names.length <= hostsMax; value += Number(step)) {
    const text = isNumber ? String(value).padStart(from.length, "0") : letters[value];
    names.push(`${before}${text}${after}`);
  }
  return names;
}
