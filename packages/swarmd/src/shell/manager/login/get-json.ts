import { isSecureUrl } from "@swarmkit/spec/access";
import { readBody } from "../../base/read-body.ts";
import { type Environment, findProxy, sendRequest } from "../gateway/outbound-proxy.ts";

const timeoutMs = 5000;
const responseBytesMax = 256 * 1024;

/** `ca` is empty to trust the system's roots. */
export async function getJson(url: string, ca: string, environment: Environment): Promise<unknown> {
  if (!isSecureUrl(url)) throw new Error("it names an endpoint that does not use HTTPS");
  const target = new URL(url);
  const signal = AbortSignal.timeout(timeoutMs);
  const proxy = findProxy(environment, target);
  try {
    const headers = { accept: "application/json" };
    const response = await sendRequest(target, { headers, ca, allowsHttp: true, proxy, signal });
    const body = await readBody(response, responseBytesMax);
    if (response.statusCode !== 200) throw new Error(`HTTP status ${response.statusCode}`);
    return JSON.parse(body.toString());
  } catch (error) {
    // The parser's message quotes the response, which the client may have no right to read.
    if (error instanceof SyntaxError) throw new Error("the response is not JSON");
    throw signal.aborted ? new Error("the request timed out") : error;
  }
}
