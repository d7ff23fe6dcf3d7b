// Affinity rules, such as `service!=db*`, `image==~redis per node.labels.zone` and `node.labels.zone==/^us-/`.
import { formatImageName, parseImageName } from "../image-name.ts";
import { accept, type Parsed, parseEach, refuse } from "../parse/parsed.ts";
import { compilePattern, type Pattern } from "../patterns/pattern.ts";
import { type Condition, formatCondition, splitCondition } from "./condition.ts";
import { findNodeAttribute, type NodeAttribute } from "./node-attributes.ts";

export interface AffinityRule extends Condition {
  readonly subject: "service" | "image" | "node";
  readonly matches: Pattern;
  /** For a rule about nodes, the attribute to match. Otherwise, nodes that agree in it count as one place. */
  readonly attribute: NodeAttribute;
  /** The canonical form. */
  readonly text: string;
}

const rulesMax = 16;
const textLengthMax = 8192;
const syntax = "write KEY==PATTERN or KEY!=PATTERN, with ~ after the operator for a preference";
const keys =
  "use service, image, node.hostname, node.id, node.role, node.labels.NAME or engine.labels.NAME";

/** A comma inside a regular expression does not separate rules. */
const rulePattern = /[^,=!]*[=!]=~?\s*\/.*?\/(?=\s*(?:,|$)|\s+per\s)[^,]*|[^,]+/gs;

export function parseAffinity(text: string): Parsed<readonly AffinityRule[]> {
  if (text.length > textLengthMax)
    return refuse(`it is longer than ${textLengthMax} characters`, "use fewer rules");
  const parts = (text.match(rulePattern) ?? []).map((part) => part.trim()).filter(Boolean);
  if (parts.length > rulesMax)
    return refuse(`it has more than ${rulesMax} rules`, "use patterns to combine them");
  return parseEach(parts, parseRule);
}

export function formatAffinity(rules: readonly AffinityRule[]): string {
  return rules.map(({ text }) => text).join(",");
}

function parseRule(text: string): Parsed<AffinityRule> {
  const [, head = text, per] = /^(.*\S)\s+per\s+([^\s/]\S*)$/s.exec(text) ?? [];
  const given = splitCondition(head);
  if (given === undefined || /^[~=]/.test(given.value))
    return refuse(`${text} is not a rule`, syntax);
  const { key, value } = given;
  const subject =
    (["service", "image"] as const).find((word) => word === key.toLowerCase()) ?? "node";
  if (subject === "node" && per !== undefined)
    return refuse(`a rule about ${key} cannot have "per"`, "remove it");
  const place = per === undefined || per.toLowerCase() === "node" ? undefined : per;
  const attribute = findNodeAttribute(subject === "node" ? key : (place ?? "node.id"));
  if (attribute === undefined) {
    return subject === "node"
      ? refuse(`${key} is not a known key`, keys)
      : refuse(`${per} is not a node attribute`, "use per node.labels.NAME");
  }
  if (subject !== "node" && /^[^/].*\s/s.test(value))
    return refuse(
      `${value} contains a space`,
      'separate rules with commas, or use "per node.labels.NAME"',
    );
  const pattern = compilePattern(value);
  if (!pattern.ok) return pattern;
  const condition = { ...given, key: subject === "node" ? key : subject };
  const canonical = formatCondition(condition) + (place === undefined ? "" : ` per ${place}`);
  return accept({ ...condition, subject, matches: pattern.value, attribute, text: canonical });
}

/** Returns the names by which a pattern can refer to an image: with its digest, with its tag, and with neither, each in short and full form. */
export function listImageNames(image: string): readonly string[] {
  const parsed = parseImageName(image);
  const version = image.slice(image.search(/(?::[^:/@]*)?(?:@.*)?$/));
  const spellings =
    parsed === undefined
      ? [image]
      : [image, formatImageName(parsed), `${parsed.registry}/${parsed.repository}${version}`];
  const names = spellings.flatMap((spelling) => {
    const [tagged = ""] = spelling.split("@");
    return [spelling, tagged, tagged.replace(/:[^:/]*$/, "")];
  });
  return [...new Set(names)];
}
