// Writes plain data as YAML. The YAML library is ten times slower at this, which matters with hundreds of services.

export type Plain =
  string | number | boolean | null | readonly Plain[] | { readonly [key: string]: Plain };

/** `encode` is applied to string values, but not to keys. */
export function writeYaml(
  data: { readonly [key: string]: Plain },
  encode: (text: string) => string = (text) => text,
): string {
  const writer = new Writer(encode);
  writer.writeMapping(data, "");
  return `${writer.lines.join("\n")}\n`;
}

class Writer {
  readonly lines: string[] = [];
  readonly #encode: (text: string) => string;

  constructor(encode: (text: string) => string) {
    this.#encode = encode;
  }

  writeMapping(mapping: object, indent: string): void {
    for (const [key, value] of Object.entries(mapping)) {
      this.#write(value, `${indent}${writeText(key)}:`, indent);
    }
  }

  /** `before` is the text that precedes the value on its line. `indent` is the indentation of its key or dash. */
  #write(value: Plain, before: string, indent: string): void {
    const { lines } = this;
    const inner = `${indent}  `;
    if (typeof value === "string") {
      const text = this.#encode(value);
      lines.push(`${before} ${toBlock(text, inner) ?? writeText(text)}`);
    } else if (typeof value !== "object" || value === null) lines.push(`${before} ${value}`);
    else if (Array.isArray(value)) {
      lines.push(value.length === 0 ? `${before} []` : before);
      for (const item of value) this.#writeItem(item, inner);
    } else if (Object.keys(value).length === 0) lines.push(`${before} {}`);
    else {
      lines.push(before);
      this.writeMapping(value, inner);
    }
  }

  /** The first key of a mapping goes on the same line as the dash, and the others below it. */
  #writeItem(item: Plain, indent: string): void {
    const isMapping = typeof item === "object" && item !== null && !Array.isArray(item);
    if (!isMapping || Object.keys(item).length === 0) {
      this.#write(item, `${indent}-`, indent);
      return;
    }
    const first = this.lines.length;
    this.writeMapping(item, `${indent}  `);
    this.lines[first] = `${indent}- ${this.lines[first]?.slice(indent.length + 2)}`;
  }
}

/** Matches strings that are safe to write without quotes. */
const plain = /^[\p{L}_/$(][\p{L}\p{N}_/$().@%+=,;^*!?<>|&~'"\\{}[\]\-:# ]*$/u;
/** Words that some YAML parsers read as something other than a string. */
const reserved = /^(?:true|false|yes|no|on|off|y|n|null|nan|inf|e[0-9_]+)$/i;

function writeText(text: string): string {
  const isPlain =
    plain.test(text) && !reserved.test(text) && !/: |:$| #| $/.test(text) && text.length < 1000;
  return isPlain ? text : JSON.stringify(text).replace(unprintable, escapeCharacter);
}

/** JSON does not escape these characters, but Compose rejects them or reads them as line breaks. */
const unprintable = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

function escapeCharacter(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Writes a multiline string as a literal block, if nothing in it needs escaping. */
function toBlock(text: string, indent: string): string | undefined {
  const isSimple =
    /^[^\s][^\n]*\n/.test(text) &&
    !/\n\n$/.test(text) &&
    !/(?![\n\t])[\p{C}\p{Z}]/u.test(text.replaceAll(" ", ""));
  if (!isSimple) return undefined;
  const isEnded = text.endsWith("\n");
  const lines = (isEnded ? text.slice(0, -1) : text).split("\n");
  return [isEnded ? "|" : "|-", ...lines.map((line) => (line === "" ? "" : indent + line))].join(
    "\n",
  );
}
