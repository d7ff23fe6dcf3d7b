import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http2";
import { Metadata } from "@grpc/grpc-js";

/** The metadata methods that the server uses. */
export type ReadMetadata = Pick<Metadata, "get" | "toHttp2Headers">;

/** A call's metadata, parsed lazily from its headers because most calls have none. */
export class HeaderMetadata implements ReadMetadata {
  readonly #headers: IncomingHttpHeaders;
  #metadata: Metadata | undefined;

  constructor(headers: IncomingHttpHeaders) {
    this.#headers = headers;
  }

  get(key: string): ReturnType<Metadata["get"]> {
    return this.#headers[key] === undefined ? [] : this.#whole.get(key);
  }

  toHttp2Headers(): OutgoingHttpHeaders {
    return this.#whole.toHttp2Headers();
  }

  get #whole(): Metadata {
    this.#metadata ??= Metadata.fromHttp2Headers(this.#headers);
    return this.#metadata;
  }
}
