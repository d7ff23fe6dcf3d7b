// Converts an inventory value to a string. A value that Ansible would convert to a different string is rejected.
import type { Problems, Tree } from "@swarmkit/spec/compose";
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";

export interface ValueContext {
  /** The variable's name in messages. */
  readonly name: string;
  /** In our own format, every value is taken as the literal string. */
  readonly isOwn: boolean;
  /** Set for settings, where `yes` and `on` mean `true`. */
  readonly takesBooleans?: boolean;
  readonly problems: Problems;
}

type TextNode = Extract<Tree, { kind: "text" }>;

/** Returns an empty string for null, or undefined after reporting a problem. */
export function readValue(tree: Tree, context: ValueContext): string | undefined {
  if (tree.kind === "nothing") return "";
  const value =
    tree.kind === "text"
      ? parseText(tree, context)
      : refuse(`it is a ${tree.kind}`, "use a single value");
  return value.ok ? value.value : refuseValue(tree, context, value);
}

export function refuseValue(
  { place }: Pick<Tree, "place">,
  { name, problems }: ValueContext,
  { why, remedy }: { readonly why: string; readonly remedy: string },
): undefined {
  problems.refuse(place, { what: `${name} cannot be used`, why, remedy });
  return undefined;
}

const writeOut = "use a literal value";
const knownTag = /^(?:!|!unsafe|tag:yaml\.org,2002:(?:str|int|float|bool))$/;
/** Ansible reads YAML 1.1. */
const booleanPattern = /^(?:[Yy]es|YES|[Nn]o|NO|[Tt]rue|TRUE|[Ff]alse|FALSE|[Oo]n|ON|[Oo]ff|OFF)$/;
const integerPattern = /^[-+]?(?:0b[01_]+|0x[\da-fA-F_]+|0[0-7_]*|[1-9][\d_]*(?::[0-5]?\d)*)$/;
const floatPattern =
  /^(?:[-+]?\d[\d_]*(?::[0-5]?\d)*\.[\d_]*|\.\d[\d_]*)(?:[eE][-+]\d+)?$|^[-+]?\.(?:inf|Inf|INF|nan|NaN|NAN)$/;

function parseText(node: TextNode, { isOwn, takesBooleans }: ValueContext): Parsed<string> {
  const { text, tag, isPlain } = node;
  if (tag === "!vault") return refuse("it is encrypted with Ansible Vault", writeOut);
  if (tag !== undefined && !knownTag.test(tag)) return refuse(`${tag} is not supported`, writeOut);
  if (!text.isWellFormed()) return refuse("it is not valid UTF-8", "save the file as UTF-8");
  if (tag !== "!unsafe" && /\{[{%#]/.test(text)) {
    return refuse("Jinja templates are not evaluated", writeOut);
  }
  if (/\p{Cc}/u.test(text)) {
    return refuse("it contains a line break or control character", "write it on one line");
  }
  if (isOwn || !(isPlain || /:(?:int|float|bool)$/.test(tag ?? ""))) return accept(text);
  if (booleanPattern.test(text)) {
    const value = String(/^(?:yes|true|on)$/i.test(text));
    if (takesBooleans === true) return accept(value);
    if (text.slice(1) === value.slice(1)) return accept(text);
    return refuse(`Ansible reads ${text} as the boolean ${value}`, `write "${text}" or ${value}`);
  }
  const isNumber = !isPlain || integerPattern.test(text) || floatPattern.test(text);
  const printsAsTyped = /^(?:0|-?[1-9]\d*)(?:\.0)?$/.test(text) || String(Number(text)) === text;
  if (!isNumber || printsAsTyped) return accept(text);
  const remedy = `quote it: "${text}", or "'${text}'" on an INI host line`;
  return refuse(`Ansible reads ${text} as a number and reformats it`, remedy);
}
