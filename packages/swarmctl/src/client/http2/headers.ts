// HPACK encoding and decoding of headers (RFC 7541).
import { decodeHpackString, encodeHpackString, HpackError, readHpackField } from "@swarmkit/proto";
import { type Header, staticHeaders } from "./static-headers.ts";

export type Headers = ReadonlyMap<string, string>;

/** Maximum decoded size of a header list, as the RFC counts it. A small block can expand to large headers. */
const listBytesMax = 64 * 1024;
/** The default dynamic table size, which this client never changes. */
const tableBytesMax = 4096;
/** Per-entry overhead in the RFC's size calculation. */
const headerBytes = 32;

/** Encodes every header as a literal. Requests have few headers, and this needs no dynamic table. */
export function encodeHeaders(headers: Readonly<Record<string, string>>): Buffer {
  const literal = Uint8Array.of(0);
  const parts = Object.entries(headers).flatMap(([name, value]) => [
    literal,
    encodeHpackString(Buffer.from(name)),
    encodeHpackString(Buffer.from(value)),
  ]);
  return Buffer.concat(parts);
}

/** Decodes the header blocks of one connection. They must be decoded in order, because they share a dynamic table. */
export class HeaderDecoder {
  /** The dynamic table, newest entry first. */
  readonly #remembered: Header[] = [];
  #bytes = 0;
  #bytesMax = tableBytesMax;

  /** Throws HpackError. */
  decode(block: Uint8Array): Headers {
    const headers = new Map<string, string>();
    let listBytes = 0;
    for (let begin = 0; begin < block.length; ) {
      const field = readHpackField(block, begin);
      begin = field.end;
      if (field.kind === "table-size") {
        if (field.bytesMax > tableBytesMax)
          throw new HpackError("the dynamic table size is too large");
        this.#bytesMax = field.bytesMax;
        this.#forget();
        continue;
      }
      let header: Header;
      if (field.kind === "indexed") {
        header = this.#find(field.index);
      } else {
        const name = field.name === undefined ? this.#find(field.index)[0] : toText(field.name);
        header = [name, toText(field.value)];
        if (field.isRemembered) this.#remember(header);
      }
      listBytes += sizeOf(header);
      if (listBytes > listBytesMax) throw new HpackError("the headers are too large");
      headers.set(...header);
    }
    return headers;
  }

  #find(index: number): Header {
    const header = staticHeaders[index - 1] ?? this.#remembered[index - 1 - staticHeaders.length];
    if (header === undefined) throw new HpackError(`invalid header index ${index}`);
    return header;
  }

  #remember(header: Header): void {
    this.#remembered.unshift(header);
    this.#bytes += sizeOf(header);
    this.#forget();
  }

  /** Evicts the oldest entries first. An entry larger than the table empties it. */
  #forget(): void {
    while (this.#bytes > this.#bytesMax) {
      const oldest = this.#remembered.pop();
      if (oldest !== undefined) this.#bytes -= sizeOf(oldest);
    }
  }
}

function toText(text: Parameters<typeof decodeHpackString>[0]): string {
  return Buffer.from(decodeHpackString(text)).toString("latin1");
}

function sizeOf([name, value]: Header): number {
  return name.length + value.length + headerBytes;
}
