// Reads manifests and blobs from one repository, following redirects and authentication challenges.

import type { RegistryCredentials } from "@swarmkit/spec/images";
import { textOf } from "../../base/json-fields.ts";
import type { HttpAnswer } from "../../base/net/http-request.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { readRetryAfterMs } from "./rate-limit.ts";
import type { RegistryConnection } from "./registry-connections.ts";
import { answerChallenge, credentialsWanted } from "./registry-login.ts";

/** The largest manifest that registries accept. */
const manifestBytesMax = 4 * 1024 * 1024;
const redirectsMax = 5;

export interface ReaderOptions {
  readonly connection: RegistryConnection;
  readonly repository: string;
  readonly credentials: RegistryCredentials | undefined;
  readonly signal: AbortSignal;
}

export interface RepositoryAnswer extends HttpAnswer {
  /** The URL that responded, after any redirects. */
  readonly url: URL;
}

/** A response whose status is an error, other than a denial. */
export class StatusError extends RefusalError {
  readonly status: number;
  readonly retryAfterMs: number | undefined;

  constructor(answer: HttpAnswer) {
    const { status } = answer;
    const isMissing = status === 404 && !isWebServerPage(answer);
    super(
      isMissing ? "not-found" : "unavailable",
      isMissing ? "no such image" : `the server returned HTTP status ${status}`,
    );
    this.status = status;
    this.retryAfterMs = readRetryAfterMs(answer);
  }
}

interface Wanted {
  readonly method?: "HEAD";
  readonly accept: string;
  readonly bytesMax: number;
}

export class RepositoryReader {
  readonly #options: ReaderOptions;
  /** The registry's origin, fixed by its first response. The protocol never changes afterwards. */
  #origin: string | undefined;
  /** Keyed by origin, so that each header is sent only to the server whose challenge it answers. */
  readonly #authorizations = new Map<string, string>();

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  /** `path` is relative to the repository. Throws a `RefusalError` unless the request succeeds. */
  read(
    path: string,
    accept: string,
    bytesMax: number = manifestBytesMax,
  ): Promise<RepositoryAnswer> {
    return this.#request(path, { accept, bytesMax });
  }

  /** Throws like `read`. */
  async head(path: string, accept: string): Promise<HttpAnswer["headers"]> {
    return (await this.#request(path, { method: "HEAD", accept, bytesMax: 0 })).headers;
  }

  /** Returns undefined if only a GET can tell: some registries lack HEAD, and its errors have no body. */
  async readHeaders(path: string, accept: string): Promise<HttpAnswer["headers"] | undefined> {
    try {
      return await this.head(path, accept);
    } catch (error) {
      if (error instanceof RefusalError || textOf(error, "code") === "ECONNRESET") return undefined;
      throw error;
    }
  }

  async #request(path: string, wanted: Wanted): Promise<RepositoryAnswer> {
    const { connection, repository } = this.#options;
    const origin = this.#origin ?? `https://${connection.host}`;
    let url = new URL(`${origin}/v2/${repository}/${path}`);
    let answer: HttpAnswer;
    try {
      answer = await this.#get(url, wanted);
    } catch (error) {
      if (!this.#mayTryPlainHttp(error)) throw error;
      url = new URL(`http://${connection.host}${url.pathname}`);
      answer = await this.#get(url, wanted);
    }
    this.#origin = url.origin;
    return await this.#follow(url, answer, wanted);
  }

  /** Follows a link in an earlier response, under the rules for a redirect. Throws like `read`. */
  async readLink(from: RepositoryAnswer, link: string, accept: string): Promise<RepositoryAnswer> {
    const wanted = { accept, bytesMax: manifestBytesMax };
    const url = findRedirect(from.url, link, 0);
    return await this.#follow(url, await this.#get(url, wanted), wanted);
  }

  /** Only the first request can fall back, and it carries no credentials. */
  #mayTryPlainHttp(error: unknown): boolean {
    const { connection, signal } = this.#options;
    const wantsCertificate = /alert .*(certificate|unknown ca)/.test(String(error));
    const isFirst = this.#origin === undefined;
    return connection.isInsecure && isFirst && !signal.aborted && !wantsCertificate;
  }

  async #follow(start: URL, first: HttpAnswer, wanted: Wanted): Promise<RepositoryAnswer> {
    const challengers = new Set<string>();
    let [url, answer, redirects] = [start, first, 0];
    while (answer.status !== 200) {
      const { location } = answer.headers;
      if (answer.status === 401 && !challengers.has(url.origin)) {
        challengers.add(url.origin);
        // A concurrent request may have logged in since this one was sent.
        if (!this.#authorizations.has(url.origin)) await this.#logIn(url, answer);
      } else if (answer.status >= 300 && answer.status < 400 && location !== undefined) {
        redirects += 1;
        url = findRedirect(url, location, redirects);
      } else {
        throw [401, 403].includes(answer.status) ? this.#denied(url) : new StatusError(answer);
      }
      answer = await this.#get(url, wanted);
    }
    return { ...answer, url };
  }

  /** The user's credentials are only for the registry. A host that it redirects to gets an anonymous login. */
  async #logIn(challenger: URL, { headers }: HttpAnswer): Promise<void> {
    const isOwn = challenger.origin === this.#origin;
    const credentials = isOwn ? this.#options.credentials : undefined;
    const login = { ...this.#options, challenger, credentials };
    try {
      const authorization = await answerChallenge(headers["www-authenticate"] ?? "", login);
      this.#authorizations.set(challenger.origin, authorization);
    } catch (error) {
      const isDenied = error instanceof RefusalError && error.code === "failed-precondition";
      throw isDenied ? this.#denied(challenger) : error;
    }
  }

  #get(url: URL, { accept, bytesMax, method }: Wanted): Promise<HttpAnswer> {
    const { connection, signal } = this.#options;
    const authorization = this.#authorizations.get(url.origin);
    const headers = { accept, ...(authorization !== undefined && { authorization }) };
    return connection.get({ url, method, headers, answerBytesMax: bytesMax }, signal);
  }

  #denied({ host, origin }: URL): RefusalError {
    if (origin === this.#origin) return credentialsWanted();
    const why = "credentials are not sent to other hosts: use that host in the image name";
    return new RefusalError("unavailable", `redirected to ${host}, which denied access; ${why}`);
  }
}

function findRedirect(from: URL, location: string, count: number): URL {
  const next = URL.parse(location, from.href);
  if (count > redirectsMax) throw new RefusalError("unavailable", "too many redirects");
  if (next?.protocol === "https:" || next?.protocol === from.protocol) return next;
  throw new RefusalError("unavailable", "redirected to a non-HTTPS URL");
}

/** A reverse proxy whose registry is down may return 404, which says nothing about the image. */
function isWebServerPage({ headers, body }: HttpAnswer): boolean {
  const isText = headers["content-type"]?.startsWith("text/") === true;
  const isRegistry = "docker-distribution-api-version" in headers || body.includes("_UNKNOWN");
  return isText && !isRegistry;
}
