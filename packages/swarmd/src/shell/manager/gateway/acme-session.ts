// Signed requests to an ACME server (RFC 8555, sections 6 and 7.1 to 7.3).
import { createHash, createPublicKey, type KeyObject, sign } from "node:crypto";
import type { AcmeRecord } from "@swarmkit/spec/gateway";
import {
  AcmeError,
  type AcmeResponse,
  type Connection,
  type Directory,
  locationOf,
  readDirectory,
  readFailure,
  readJson,
  send,
  unreachable,
} from "./acme-http.ts";

/** A server may reject any nonce, and its error carries a new one. */
const nonceTriesMax = 10;

export interface AcmeSessionOptions extends Connection {
  readonly acme: Pick<AcmeRecord, "directoryUrl" | "email" | "rootsPem">;
  readonly accountKey: KeyObject;
}

export class AcmeSession {
  readonly #options: AcmeSessionOptions;
  readonly directory: Directory;
  #accountUrl: string | undefined;
  readonly #nonces: string[] = [];

  private constructor(options: AcmeSessionOptions, directory: Directory) {
    this.#options = options;
    this.directory = directory;
  }

  /** Registers the account, or finds it if the server already knows the key. */
  static async open(options: AcmeSessionOptions): Promise<AcmeSession> {
    const { email } = options.acme;
    const directory = await readDirectory(options);
    const session = new AcmeSession(options, directory);
    const contact = email === "" ? [] : [`mailto:${email}`];
    const account = await session.post(directory.newAccount, {
      termsOfServiceAgreed: true,
      contact,
    });
    session.#accountUrl = locationOf(account);
    const known = readJson<{ readonly contact?: readonly string[] }>(account).contact;
    // Let's Encrypt does not store contacts, and then returns none.
    if (known !== undefined && known.join() !== contact.join()) {
      await session.post(session.#accountUrl, { contact });
    }
    return session;
  }

  /** Without a payload, this is a POST-as-GET. Throws an `AcmeError` for an error response. */
  async post(url: string, payload?: object): Promise<AcmeResponse> {
    for (let tries = 1; ; tries++) {
      const body = this.#sign(url, await this.#takeNonce(), payload);
      const response = await send(this.#options, "POST", url, body);
      const nonce = response.headers["replay-nonce"];
      if (typeof nonce === "string") this.#nonces.push(nonce);
      if (response.status < 300) return response;
      const failure = readFailure(response);
      if (failure.type !== "badNonce" || tries === nonceTriesMax) throw new AcmeError(failure);
    }
  }

  async #takeNonce(): Promise<string> {
    const saved = this.#nonces.pop();
    if (saved !== undefined) return saved;
    const response = await send(this.#options, "HEAD", this.directory.newNonce);
    const nonce = response.headers["replay-nonce"];
    if (typeof nonce !== "string") throw unreachable("no nonce", response);
    return nonce;
  }

  #sign(url: string, nonce: string, payload: object | undefined): string {
    const { accountKey } = this.#options;
    const signer = this.#accountUrl ? { kid: this.#accountUrl } : { jwk: publicJwk(accountKey) };
    const encode = (value: object): string =>
      Buffer.from(JSON.stringify(value)).toString("base64url");
    const header = encode({ alg: "ES256", nonce, url, ...signer });
    const content = payload === undefined ? "" : encode(payload);
    const signature = sign("sha256", Buffer.from(`${header}.${content}`), {
      key: accountKey,
      dsaEncoding: "ieee-p1363",
    }).toString("base64url");
    return JSON.stringify({ protected: header, payload: content, signature });
  }
}

/** RFC 7638. */
export function thumbprintOf(key: KeyObject): string {
  return createHash("sha256")
    .update(JSON.stringify(publicJwk(key)))
    .digest("base64url");
}

/** The members are in lexicographic order, as the thumbprint requires. */
function publicJwk(key: KeyObject): object {
  const { crv, kty, x, y } = createPublicKey(key).export({ format: "jwk" });
  return { crv, kty, x, y };
}
