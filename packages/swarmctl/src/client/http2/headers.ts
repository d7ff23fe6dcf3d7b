// HPACK encoding and decoding of headers (RFC 7541).
import { decodeHpackString, encodeHpackString, HpackError, readHpackField } from "@swarmkit/proto";

export type Headers = ReadonlyMap<string, string>;

/** Maximum decoded size of a header list, as the RFC counts it. A small block can expand to large headers. */
const listBytesMax = 64 * 1024;
/** The default dynamic table size, which this client never changes. */
const tableBytesMax = 4096;
/** Per-entry overhead in the RFC's size calculation. */
const headerBytes = 32;

/** The HPACK static table, indexed from 1 (RFC 7541 appendix A). Entries are `name=value`, with `_` for a space. */
const listed = `:authority= :method=GET :method=POST :path=/ :path=/index.html :scheme=http :scheme=https
:status=200 :status=204 :status=206 :status=304 :status=400 :status=404 :status=500 accept-charset=
accept-encoding=gzip,_deflate accept-language= accept-ranges= accept= access-control-allow-origin= age= allow=
authorization= cache-control= content-disposition= content-encoding= content-language= content-length=
content-location= content-range= content-type= cookie= date= etag= expect= expires= from= host= if-match=
if-modified-since= if-none-match= if-range= if-unmodified-since= last-modified= link= location= max-forwards=
proxy-authenticate= proxy-authorization= range= referer= refresh= retry-after= server= set-cookie=
strict-transport-security= transfer-encoding= user-agent= vary= via= www-authenticate=`;

type Header = readonly [name: string, value: string];

const staticHeaders: readonly Header[] = listed.split(/\s/).map((header) => {
  const [name = "", value = ""] = header.split("=");
  return [name, value.replace("_", " ")];
});

/** Encodes every header as a literal. Requests have few headers, and this needs no dynamic table. */
export function encodeHeaders(headers: Readonly<Record<string, string>>): Buffer {
  let block = "";
  for (const [name, value] of Object.entries(headers))
    block += `\0${toLiteral(name)}${toLiteral(value)}`;
  return Buffer.from(block, "latin1");
}

/** Returns one character for each byte. Short ASCII strings need no buffers, which are slow in code that has just started. */
function toLiteral(text: string): string {
  if (/^[ -~]{0,126}$/.test(text)) return String.fromCharCode(text.length) + text;
  return Buffer.from(encodeHpackString(Buffer.from(text))).toString("latin1");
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
    for (let begin = 0; begin < block.length;) {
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
