// Parses a YAML file into trees. Values are preserved as written; aliases and merge keys are resolved.

import type { Alias, Node, Pair, Scalar, YAMLMap } from "yaml";
import { isAlias, isMap, isScalar, isSeq, LineCounter } from "yaml";
import { InvalidYaml, parseYaml } from "./parse-yaml.ts";
import type { Place } from "./place.ts";
import type { Problems, ProblemText } from "./problems.ts";
import { readScalar, readScalarText, type YamlSource } from "./read-scalar.ts";
import { Budget, depthMax, LimitExceeded, nestedTooDeeply, type Size } from "./size.ts";
import type { Entry, Mark, Tree } from "./tree.ts";

interface YamlFile {
  /** The file name to show in messages. */
  readonly name: string;
  readonly text: string;
}

/**
 * Returns the non-empty documents of a file. Errors are reported to `problems`. Files that share a budget are limited
 * together.
 */
export function readYaml(
  file: YamlFile,
  problems: Problems,
  budget: Budget = new Budget(),
): readonly Tree[] {
  try {
    return readYamlWithin(budget, file, problems);
  } catch (failure) {
    if (!(failure instanceof LimitExceeded)) throw failure;
    failure.report(problems);
    return [];
  }
}

/** Like `readYaml`, but throws LimitExceeded. */
export function readYamlWithin(
  budget: Budget,
  file: YamlFile,
  problems: Problems,
): readonly Tree[] {
  // The library does not accept a lone CR as a line ending. This replacement preserves all offsets.
  const text = file.text.replace(/\r(?!\n)/g, "\n");
  const source = { text, placeAt: indexLines(file.name, text), problems };
  // As in Compose, an anchor is valid in later documents too.
  const reader = new TreeReader(source, budget);
  const trees: Tree[] = [];
  try {
    for (const { contents } of parseYaml(source, budget)) {
      const tree = contents === null ? undefined : reader.read(contents);
      if (tree !== undefined && tree.kind !== "nothing") trees.push(tree);
    }
    return trees;
  } catch (failure) {
    if (!(failure instanceof InvalidYaml)) throw failure;
    const { offset, ...explanation } = failure.fault;
    problems.refuse(source.placeAt(offset), explanation);
    return [];
  }
}

/** Indexes only as many lines as the offsets require. */
function indexLines(file: string, text: string): (offset: number) => Place {
  const lines = new LineCounter();
  let next = 0;
  return (offset) => {
    for (; next <= offset; next = text.indexOf("\n", next) + 1 || Number.POSITIVE_INFINITY) {
      lines.addNewLine(next);
    }
    const { line, col } = lines.linePos(offset);
    return { file, line, column: col };
  };
}

const marks: Readonly<Record<string, Mark>> = { "!reset": "reset", "!override": "override" };

/** The message does not include the value, which is usually a password. */
const swallowedValue: ProblemText = {
  what: "the value is empty",
  why: "YAML reads a word that begins with ! or & as a tag or an anchor",
  remedy: "put the value in quotes",
};

function isSwallowed({ anchor, range, tag = "" }: Scalar): boolean {
  const isUnknownTag = tag.startsWith("!") && !Object.hasOwn(marks, tag);
  return range?.[0] === range?.[1] && (isUnknownTag || anchor !== undefined);
}

/** The value that an alias refers to. */
interface Anchored extends Size {
  readonly tree: Tree;
  readonly levels: number;
}

class TreeReader {
  readonly #source: YamlSource;
  readonly #problems: Problems;
  readonly #anchors = new Map<string, Node>();
  /** A node is added only after its content has been read. */
  readonly #anchored = new Map<Node, Anchored>();
  /** The expanded size of this file. */
  readonly #budget = new Budget();
  readonly #sharedBudget: Budget;
  #depth = 0;
  /** The greatest depth reached within the node being read. */
  #deepest = 0;

  constructor(source: YamlSource, sharedBudget: Budget) {
    this.#sharedBudget = sharedBudget;
    this.#source = source;
    this.#problems = source.problems;
  }

  /** Throws LimitExceeded. */
  read(node: Node): Tree {
    if (isAlias(node)) return this.#readAlias(node);
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, node);
    const { values, characters } = this.#budget;
    const outer = this.#deepest;
    this.#deepest = 0;
    this.#reach(1, node);
    this.#depth += 1;
    const tree = this.#readContent(node);
    this.#depth -= 1;
    const length = tree.kind === "text" ? tree.text.length : 0;
    this.#budget.spend({ values: 1, characters: length }, tree.place);
    if (node.anchor !== undefined) {
      this.#anchored.set(node, {
        tree,
        values: this.#budget.values - values,
        characters: this.#budget.characters - characters,
        levels: this.#deepest - this.#depth,
      });
    }
    this.#deepest = Math.max(this.#deepest, outer);
    return tree;
  }

  #reach(levels: number, node: Node): void {
    this.#deepest = Math.max(this.#deepest, this.#depth + levels);
    if (this.#deepest > depthMax) throw nestedTooDeeply(this.#placeOf(node));
  }

  #placeOf({ range }: Node): Place {
    return this.#source.placeAt(range?.[0] ?? 0);
  }

  #readAlias(alias: Alias): Tree {
    const place = this.#placeOf(alias);
    const target = this.#anchors.get(alias.source);
    const anchored = target === undefined ? undefined : this.#anchored.get(target);
    if (anchored === undefined) {
      this.#problems.refuse(place, {
        what: `*${alias.source} cannot be used`,
        why:
          target === undefined
            ? `there is no anchor &${alias.source} before it`
            : "the alias is inside the value that it refers to",
        remedy: `quote "*${alias.source}" if it is a string`,
      });
      return { kind: "nothing", place };
    }
    this.#reach(anchored.levels, alias);
    this.#budget.spend(anchored, place);
    return anchored.tree;
  }

  #readContent(node: Node): Tree {
    const place = this.#placeOf(node);
    if (isScalar(node)) {
      if (isSwallowed(node)) this.#problems.warn(place, swallowedValue);
      return readScalar(node, this.#source);
    }
    if (isSeq(node)) {
      // In a list, `!reset` removes only the item that it tags.
      const items = (node.items as readonly Node[]).filter(({ tag }) => tag !== "!reset");
      return { kind: "list", items: items.map((item) => this.read(item)), place };
    }
    if (isMap(node)) return { kind: "mapping", entries: this.#readEntries(node), place };
    return { kind: "nothing", place };
  }

  #readEntries(map: YAMLMap): ReadonlyMap<string, Entry> {
    const entries = new Map<string, Entry>();
    let merged: Tree | undefined;
    for (const pair of map.items as readonly Pair<Node, Node | null>[]) {
      const place = this.#placeOf(pair.key);
      const key = this.#readKey(pair.key);
      if (key === undefined) continue;
      this.#budget.spend({ characters: key.length }, place);
      const value =
        pair.value === null ? ({ kind: "nothing", place } as const) : this.read(pair.value);
      if (key === "<<" && isScalar(pair.key) && pair.key.type === "PLAIN") {
        if (merged !== undefined) this.#refuseSecondMerge(place);
        merged = value;
        continue;
      }
      const known = entries.get(key);
      if (known !== undefined) this.#refuseSecondKey(key, place, known.place);
      const mark = marks[pair.value?.tag ?? ""];
      entries.set(key, { place, value, mark });
    }
    return merged === undefined ? entries : this.#addMerged(entries, merged);
  }

  #readKey(key: Node): string | undefined {
    if (isScalar(key)) {
      if (key.anchor !== undefined) this.read(key);
      return readScalarText(key, this.#source);
    }
    if (isAlias(key)) {
      const tree = this.#readAlias(key);
      if (tree.kind === "text") return tree.text;
    }
    this.#problems.refuse(this.#placeOf(key), {
      what: "a key cannot be used",
      why: "it is not a string",
      remedy: 'quote a value that begins with a bracket, such as "{{ name }}"',
    });
    return undefined;
  }

  /** A mapping's own keys override merged keys, and earlier merged mappings override later ones. */
  #addMerged(own: ReadonlyMap<string, Entry>, merged: Tree): ReadonlyMap<string, Entry> {
    const entries = new Map(own);
    for (const tree of merged.kind === "list" ? merged.items : [merged]) {
      if (tree.kind === "mapping") {
        for (const [key, entry] of tree.entries) if (!entries.has(key)) entries.set(key, entry);
      } else if (tree.kind !== "nothing") {
        this.#problems.refuse(merged.place, {
          what: "<< cannot be used",
          why: "its value is not a mapping",
          remedy: "merge only mappings: <<: *one, or <<: [*one, *two]",
        });
      }
    }
    // Unlike the value of an alias, merged entries are copies. They replace the entry of the merge key.
    this.#sharedBudget.spendWritten(entries.size - own.size - 1, () => merged.place);
    return entries;
  }

  #refuseSecondMerge(place: Place): void {
    this.#problems.refuse(place, {
      what: "duplicate key <<",
      why: "each key may appear only once in a mapping",
      remedy: "combine both in one list: <<: [*one, *two]",
    });
  }

  #refuseSecondKey(key: string, place: Place, first: Place): void {
    this.#problems.refuse(place, {
      what: `duplicate key "${key}"`,
      why: `it is already defined on line ${first.line}`,
      remedy: "combine the two definitions",
    });
  }
}
