// Parses Ansible's INI inventories: hosts under [group], plus [group:vars] and [group:children] sections.
import type { Place, Problems, Tree } from "@swarmkit/spec/compose";
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { Inventory } from "./inventory.ts";
import { readPythonValue } from "./python-literal.ts";

interface HostLine {
  readonly words: readonly string[];
  /** Whether a comment starts inside the last word. */
  readonly isCut: boolean;
}

type SectionKind = "hosts" | "vars" | "children";

/** The line endings of Python's `splitlines`. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: Python ends lines at them
const lineEnd = /\r\n|[\n\r\v\f\x1c-\x1e\x85\u2028\u2029]/;
const sectionPattern = /^\[([^\]:\s]+)(?::(hosts|vars|children))?\]\s*(?:[#;].*)?$/;
/** A host can also start with a bracket, if it is an IPv6 address or a range. */
const bracketedHost = /^\[(?:[0-9a-f.]*:[0-9a-f.]*:[0-9a-f:.]*\]|[^\]\s]+\][^\s#;])/i;

/** Invalid lines are reported, and parsing continues. */
export function readIni(name: string, text: string, problems: Problems): Inventory {
  const reader = new IniReader(problems);
  for (const [index, line] of text.split(lineEnd).entries()) {
    reader.readLine(line.trim(), { file: name, line: index + 1, column: 1 });
  }
  return reader.finish();
}

class IniReader {
  readonly #inventory: Inventory;
  readonly #problems: Problems;
  /** Groups that have a hosts or children section. */
  readonly #defined = new Set(["all", "ungrouped"]);
  /** Groups that have variables or are listed as children. If one is never defined, it is probably misspelled. */
  readonly #used = new Map<string, Place>();
  #group = "ungrouped";
  #kind: SectionKind = "hosts";

  constructor(problems: Problems) {
    this.#inventory = new Inventory({ isOwn: false }, problems);
    this.#problems = problems;
  }

  readLine(line: string, place: Place): void {
    if (line === "" || /^[#;]/.test(line)) return;
    if (line.startsWith("[") && !bracketedHost.test(line)) this.#openSection(line, place);
    else if (this.#kind === "vars") this.#readVariable(line, place);
    else if (this.#kind === "children") this.#readChild(line, place);
    else this.#readHosts(line, place);
  }

  finish(): Inventory {
    for (const [name, place] of this.#used) {
      if (this.#defined.has(name)) continue;
      this.#problems.refuse(place, {
        what: `group ${name} is not defined`,
        why: `there is no section [${name}] or [${name}:children]`,
        remedy: "correct the name, or add the section",
      });
    }
    return this.#inventory;
  }

  #openSection(line: string, place: Place): void {
    const [, name, kind = "hosts"] = sectionPattern.exec(line) ?? [];
    if (name === undefined) {
      const remedy = "write [GROUP], [GROUP:vars] or [GROUP:children]";
      this.#problems.refuse(place, { what: "invalid section header", why: line, remedy });
      return;
    }
    this.#inventory.addGroup(name);
    this.#group = name;
    this.#kind = kind as SectionKind;
    if (kind === "vars") this.#used.set(name, place);
    else this.#defined.add(name);
  }

  #readVariable(line: string, place: Place): void {
    const equals = line.indexOf("=");
    if (equals < 1) {
      const what = "invalid variable";
      this.#problems.refuse(place, { what, why: "it has no =", remedy: "use NAME=VALUE" });
      return;
    }
    const value = readPythonValue(line.slice(equals + 1).trim(), place);
    this.#inventory.setGroupVariable(this.#group, line.slice(0, equals).trim(), value);
  }

  #readChild(line: string, place: Place): void {
    const [, name] = /^([^\]:\s]+)\s*(?:[#;].*)?$/.exec(line) ?? [];
    if (name === undefined) {
      const why = "the line is not a group name";
      const remedy = "write one group on each line";
      this.#problems.refuse(place, { what: "invalid child group", why, remedy });
      return;
    }
    this.#inventory.addGroup(name);
    this.#inventory.addGroup(this.#group).children.set(name, place);
    this.#used.set(name, place);
  }

  #readHosts(line: string, place: Place): void {
    const split = splitHostLine(line);
    if (!split.ok) {
      this.#problems.refuse(place, { what: "invalid host", ...split });
      return;
    }
    const [pattern = "", ...pairs] = split.value.words;
    if (split.value.isCut) {
      this.#problems.warn(place, {
        what: "the rest of the line is ignored",
        why: "in Ansible, a # starts a comment even inside a word",
        remedy: "quote the value, or put a space before the comment",
      });
    }
    const variables = new Map<string, Tree>();
    for (const [index, pair] of pairs.entries()) {
      const equals = pair.indexOf("=");
      if (equals > 0) {
        variables.set(pair.slice(0, equals), readPythonValue(pair.slice(equals + 1), place));
      } else {
        // The word is not shown: it may be part of a password.
        this.#problems.refuse(place, {
          what: `word ${index + 2} of the line is invalid`,
          why: "it is not in the form NAME=VALUE",
          remedy: "quote values that contain spaces, and write one host on each line",
        });
      }
    }
    this.#inventory.addHosts(this.#group, { pattern, place, variables });
  }
}

/**
 * Splits a host line of an INI inventory as Python's `shlex` does. Unlike in a shell, a # inside a word starts a
 * comment.
 */
function splitHostLine(line: string): Parsed<HostLine> {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  let at = 0;
  for (; at < line.length && (quote !== "" || line[at] !== "#"); at += 1) {
    const character = line.charAt(at);
    const next = line.charAt(at + 1);
    if (character === "\\" && (quote === "" || (quote === '"' && /["\\]/.test(next)))) {
      if (next === "") return refuse("it ends with a backslash", "write the host on one line");
      word = (word ?? "") + next;
      at += 1;
    } else if (quote === "" ? /["']/.test(character) : character === quote) {
      quote = quote === "" ? character : "";
      word ??= "";
    } else if (quote !== "" || !/\s/.test(character)) word = (word ?? "") + character;
    else if (character === " " || character === "\t") {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else {
      const why = "it contains a no-break or other Unicode space, which does not separate words";
      return refuse(why, "replace it with an ordinary space");
    }
  }
  if (quote !== "") return refuse(`a ${quote} is not closed`, "close it");
  if (word === undefined) return accept({ words, isCut: false });
  return accept({ words: [...words, word], isCut: at < line.length });
}
