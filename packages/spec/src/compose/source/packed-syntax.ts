// The YAML parser keeps the syntax tree of a whole document, at up to 100 bytes for each byte of text. This stores the
// finished parts as numbers, and restores each collection item only while the composer reads it.
import { type CST, Parser } from "yaml";

type Collection = CST.BlockMap | CST.BlockSequence | CST.FlowCollection;
/** A number is the position of a packed item. */
type Items = (CST.CollectionItem | number)[];

/** Written in place of a token's type, or of a list's length. */
const absent = -1;
/** Written in place of the type of a token that is stored as it is. */
const verbatim = -2;

export class PackedSyntax {
  readonly #text: string;
  readonly #types: string[] = [];
  readonly #verbatim: CST.Token[] = [];
  #numbers = new Int32Array(0);
  #length = 0;
  #readPosition = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Packs the items that the parser can no longer change. */
  pack({ stack }: Parser): void {
    for (const collection of stack.filter((token) => "items" in token)) {
      const items: Items = collection.items;
      // The parser can still attach trailing comments to the item before them.
      const end = Math.max(items.length - (isOnlyComments(collection.items.at(-1)) ? 2 : 1), 0);
      const start = items.findLastIndex((item) => typeof item === "number") + 1;
      if (collection.type === "flow-collection") finishFlowItems(collection, start, end);
      this.#packItems(items, start, end);
    }
  }

  /** Returns a token from the parser in a form that the composer can read. */
  restore(token: CST.Token): CST.Token {
    if (this.#length === 0 || token.type !== "document" || token.value === undefined) return token;
    const { value } = this.#readItem(this.#writeItem({ start: [], value: token.value }));
    return { ...token, value: value as CST.Token };
  }

  #packItems(items: Items, start: number, end: number): void {
    for (let index = start; index < end; index += 1) {
      const item = items[index];
      if (typeof item === "object") items[index] = this.#writeItem(item);
    }
  }

  #writeItem({ start, key, sep, value }: CST.CollectionItem): number {
    for (const token of [key, value]) {
      if (token && "items" in token) this.#packItems(token.items, 0, token.items.length);
    }
    const position = this.#length;
    this.#writeTokens(start);
    this.#writeToken(key);
    this.#writeTokens(sep);
    this.#writeToken(value);
    return position;
  }

  #readItem(position: number): CST.CollectionItem {
    this.#readPosition = position;
    return {
      start: this.#readTokens(),
      key: this.#readToken(),
      sep: this.#readTokens(),
      value: this.#readToken(),
    } as CST.CollectionItem;
  }

  #writeTokens(tokens: readonly CST.Token[] | undefined): void {
    this.#write(tokens?.length ?? absent);
    for (const token of tokens ?? []) this.#writeToken(token);
  }

  #readTokens(): unknown[] | undefined {
    const length = this.#read();
    if (length === absent) return undefined;
    const tokens: unknown[] = [];
    while (tokens.length < length) tokens.push(this.#readToken());
    return tokens;
  }

  #writeToken(token: CST.Token | null | undefined): void {
    if (!token) this.#write(absent);
    else if ("items" in token) {
      this.#writeHead(token);
      this.#writeToken("start" in token ? token.start : undefined);
      this.#write(token.items.length);
      for (const position of token.items as Items) this.#write(position as number);
    } else if (this.#isSliceOfText(token)) {
      this.#writeHead(token);
      this.#write(token.source.length);
    } else {
      this.#write(verbatim);
      this.#write(this.#verbatim.push(token) - 1);
    }
  }

  #isSliceOfText(token: CST.Token): token is CST.SourceToken | CST.FlowScalar {
    if (!("indent" in token && "source" in token) || token.type === "block-scalar") return false;
    return this.#text.startsWith(token.source, token.offset);
  }

  #writeHead(token: Collection | CST.SourceToken | CST.FlowScalar): void {
    const known = this.#types.indexOf(token.type);
    this.#write(known === -1 ? this.#types.push(token.type) - 1 : known);
    this.#write(token.offset);
    this.#write(token.indent);
    this.#writeTokens("end" in token ? token.end : undefined);
  }

  #readToken(): unknown {
    const code = this.#read();
    if (code === absent) return undefined;
    if (code === verbatim) return this.#verbatim[this.#read()];
    const type = this.#types[code];
    const offset = this.#read();
    const indent = this.#read();
    const end = this.#readTokens();
    if (type === "block-map" || type === "block-seq" || type === "flow-collection") {
      return { type, offset, indent, end, start: this.#readToken(), items: this.#readItems() };
    }
    return { type, offset, indent, end, source: this.#text.slice(offset, offset + this.#read()) };
  }

  #readItems(): unknown {
    const length = this.#read();
    const positions: number[] = [];
    while (positions.length < length) positions.push(this.#read());
    return new Proxy(positions, {
      get: (target, key) => {
        const value: unknown = Reflect.get(target, key);
        return typeof value === "number" && key !== "length" ? this.#readItem(value) : value;
      },
    });
  }

  #write(value: number): void {
    if (this.#length === this.#numbers.length) {
      const larger = new Int32Array(Math.ceil(1.5 * this.#length) + 1024);
      larger.set(this.#numbers);
      this.#numbers = larger;
    }
    this.#numbers[this.#length++] = value;
  }

  #read(): number {
    return this.#numbers[this.#readPosition++] as number;
  }
}

function isOnlyComments(item: CST.CollectionItem | undefined): boolean {
  if (item === undefined || item.sep !== undefined || item.value !== undefined) return false;
  return item.start.every(({ type }) => ["space", "comment", "newline"].includes(type));
}

/** Until a flow sequence closes, the parser stores its values as keys. Closing a copy converts them in place. */
function finishFlowItems(collection: CST.FlowCollection, start: number, end: number): void {
  const parser = new Parser();
  const copy = { ...collection, items: collection.items.slice(start, end) };
  parser.stack.push({ type: "document", offset: 0, start: [] }, copy);
  Array.from(parser.end());
}
