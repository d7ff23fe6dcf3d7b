// Docker authorization plugins. Every plugin must approve each request and each response.
import { Agent, type IncomingMessage } from "node:http";
import { TLSSocket } from "node:tls";
import type { Millis } from "../../../core/lib/time.ts";
import { messageOf } from "../../base/message-of.ts";
import { post } from "../../base/net/http-request.ts";
import { toReasonLine } from "../../base/net/refusal-reason.ts";
import { type PluginFinder, pluginHeaders } from "../../plugins/plugin-finder.ts";
import type { Answer } from "./answer.ts";
import { ApiProblem } from "./api-problem.ts";

/** The capability that authorization plugins advertise. */
const judge = "authz";
const answerMsMax: Millis = 10_000;
const answerBytesMax = 64 * 1024;
/** Maximum concurrent plugin requests; further ones are queued. */
const questionsMax = 64;
/** Credentials are withheld, because plugins may log what they receive. */
const hiddenHeaders: ReadonlySet<string> = new Set([
  "authorization",
  "x-registry-auth",
  "x-registry-config",
]);

interface Verdict {
  readonly Allow?: boolean;
  readonly Msg?: string;
  readonly Err?: string;
}

/** A plugin request, with the protocol's field names. Bytes are base64-encoded. */
type Question = Readonly<Record<string, unknown>>;

export class AuthorizationPlugins {
  readonly #names: readonly string[];
  readonly #finder: Pick<PluginFinder, "find">;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: questionsMax });

  constructor(names: readonly string[], finder: Pick<PluginFinder, "find">) {
    this.#names = names;
    this.#finder = finder;
  }

  /**
   * Throws an `ApiProblem` if a plugin denies the request or is unreachable. `text` is the body, if it is JSON, and
   * `user` is the name of a client on the users' port.
   */
  async checkRequest(
    request: IncomingMessage,
    text: string | undefined,
    user?: string,
  ): Promise<Question> {
    // A user's certificate is self-signed, so nothing in it can be trusted.
    const caller =
      user === undefined ? describeCaller(request.socket) : { User: user, UserAuthNMethod: "TLS" };
    const question = { ...caller, ...describe(request, text) };
    for (const name of this.#names) await this.#ask(name, "AuthZReq", question);
    return question;
  }

  /** Like `checkRequest`, for the response. */
  async checkAnswer(
    question: Question,
    { body, contentType, headers, status }: Answer,
  ): Promise<void> {
    const type = contentType === undefined ? {} : { "Content-Type": contentType };
    const whole = {
      ...question,
      ResponseStatusCode: status,
      ResponseHeaders: { ...type, ...headers },
      ...(typeof body === "string" ? { ResponseBody: toBase64(body) } : {}),
    };
    for (const name of this.#names) await this.#ask(name, "AuthZRes", whole);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #ask(name: string, what: string, question: Question): Promise<void> {
    const {
      Allow: isAllowed,
      Err: error,
      Msg: message = "",
    } = await this.#call(name, what, question);
    if (error)
      throw new ApiProblem(500, `plugin ${name} failed with error: ${toReasonLine(error)}`);
    if (isAllowed === true) return;
    throw new ApiProblem(403, `authorization denied by plugin ${name}: ${toReasonLine(message)}`);
  }

  async #call(name: string, what: string, question: Question): Promise<Verdict> {
    const found = await this.#finder.find(name, judge);
    if (!found.ok) throw new ApiProblem(500, found.message);
    const { address } = found.value;
    try {
      const answer = await post({
        ...address,
        ...(address.socketPath === undefined ? {} : { agent: this.#agent }),
        path: `/AuthZPlugin.${what}`,
        headers: pluginHeaders,
        signal: AbortSignal.timeout(answerMsMax),
        body: JSON.stringify(question),
        answerBytesMax,
      });
      return JSON.parse(answer) as Verdict;
    } catch (error) {
      const reason = messageOf(error);
      throw new ApiProblem(500, `plugin ${name} failed with error: ${reason}`, { cause: error });
    }
  }
}

function describe({ headers, method, url }: IncomingMessage, text: string | undefined): Question {
  const shown = Object.entries(headers).flatMap(([name, value]) =>
    value === undefined || hiddenHeaders.has(name) ? [] : [[name, [value].flat().join(", ")]],
  );
  return {
    RequestMethod: method,
    RequestUri: url,
    RequestHeaders: Object.fromEntries(shown),
    ...(text === undefined || text === "" ? {} : { RequestBody: toBase64(text) }),
  };
}

/** Identifies the client by its certificate's common name. Clients of a Unix socket are anonymous. */
function describeCaller(socket: IncomingMessage["socket"]): Question {
  if (!(socket instanceof TLSSocket)) return { User: "", UserAuthNMethod: "" };
  const certificate = socket.getPeerX509Certificate();
  const [, name = ""] = /^CN=(.*)$/m.exec(certificate?.subject ?? "") ?? [];
  const shown = certificate === undefined ? [] : [toBase64(certificate.toString())];
  return { User: name, UserAuthNMethod: "TLS", RequestPeerCertificates: shown };
}

function toBase64(text: string): string {
  return Buffer.from(text).toString("base64");
}
