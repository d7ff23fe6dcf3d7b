// Reads request bodies and query parameters.
import type { IncomingMessage } from "node:http";
import { ApiProblem } from "./api-problem.ts";
import type { ApiCall, BodyLimits } from "./route.ts";

/** The largest config is 1 MB, which base64 expands by a third. */
const usualLimits: BodyLimits = { bytesMax: 4 * 1024 * 1024, msMax: 30_000 };

/** Returns the text of a JSON body, or "" if there is no body. */
export async function readJsonText({
  bodyLimits = usualLimits,
  request,
  text: known,
}: Pick<ApiCall, "bodyLimits" | "request" | "text">): Promise<string> {
  const text = known ?? (await readAll(request, bodyLimits)).toString("utf8");
  const type = request.headers["content-type"] ?? "";
  if (text === "" && type === "") return "";
  // Requiring this type prevents cross-site requests: browsers send it only after a CORS preflight.
  if (isJson(request)) return text;
  const message = `unsupported Content-Type header (${type}): must be 'application/json'`;
  throw new ApiProblem(400, message);
}

export function isJson({ headers }: IncomingMessage): boolean {
  return /^application\/json\s*(;|$)/i.test(headers["content-type"] ?? "");
}

/** On a size or time limit, rejects without closing the connection, so that the client receives the error. */
function readAll(request: IncomingMessage, { bytesMax, msMax }: BodyLimits): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let byteCount = 0;
    const stop = (): void => {
      clearTimeout(timer);
      request.off("data", take).off("end", finish).off("close", giveUp);
      chunks.length = 0;
    };
    const refuse = (problem: ApiProblem): void => {
      stop();
      reject(problem);
    };
    const take = (chunk: Buffer): void => {
      byteCount += chunk.length;
      chunks.push(chunk);
      if (byteCount > bytesMax) {
        refuse(new ApiProblem(413, `the request body exceeds ${bytesMax} bytes`));
      }
    };
    const finish = (): void => {
      resolve(Buffer.concat(chunks));
      stop();
    };
    const giveUp = (): void => refuse(new ApiProblem(400, "the request body is incomplete"));
    const timer = setTimeout(() => {
      refuse(new ApiProblem(408, `timed out after ${msMax / 1000} s waiting for the request body`));
    }, msMax);
    request.on("data", take).on("end", finish).on("close", giveUp);
  });
}

const no: ReadonlySet<string> = new Set(["", "0", "no", "false", "none"]);

/** Reads a boolean parameter. Like Docker, treats any unrecognized value as true. */
export function isAsked({ query }: ApiCall, name: string): boolean {
  return !no.has((query.get(name) ?? "").trim().toLowerCase());
}

const strictWords: ReadonlyMap<string, boolean> = new Map([
  ...["1", "t", "T", "TRUE", "true", "True"].map((word) => [word, true] as const),
  ...["", "0", "f", "F", "FALSE", "false", "False"].map((word) => [word, false] as const),
]);

/** Reads a boolean parameter for which Docker rejects unrecognized values. */
export function readStrictFlag({ query }: ApiCall, name: string): boolean {
  const text = query.get(name) ?? "";
  const value = strictWords.get(text);
  if (value !== undefined) return value;
  throw new ApiProblem(400, `invalid value for ${name}: ${text}`);
}

/** Reads the object version that the client last saw, for optimistic concurrency control. */
export function readObjectVersion({ query }: ApiCall, kind: string): { readonly index: number } {
  const text = query.get("version") ?? "";
  const index = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(index)) return { index };
  const why = /^\d+$/.test(text) ? "value out of range" : "invalid syntax";
  const cause = `strconv.ParseUint: parsing ${JSON.stringify(text)}: ${why}`;
  throw new ApiProblem(400, `invalid ${kind} version '${text}': ${cause}`);
}
