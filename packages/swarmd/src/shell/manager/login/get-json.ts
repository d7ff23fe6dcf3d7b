// Fetches a document of an OpenID Connect issuer. Redirects are not followed.
import { type IncomingMessage, request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { isSecureUrl } from "@swarmkit/spec/access";
import { readBody } from "../../base/read-body.ts";
import { getSystemContext } from "../../tls/system-roots.ts";
import { type Environment, findProxy, openTunnel } from "../gateway/outbound-proxy.ts";

const timeoutMs = 5000;
const responseBytesMax = 256 * 1024;

/** `ca` is empty to trust the system's roots. */
export async function getJson(url: string, ca: string, environment: Environment): Promise<unknown> {
  if (!isSecureUrl(url)) throw new Error("it names an endpoint that does not use HTTPS");
  const target = new URL(url);
  const isTls = target.protocol === "https:";
  const signal = AbortSignal.timeout(timeoutMs);
  const proxy = isTls ? findProxy(environment, target) : undefined;
  const socket = proxy && (await openTunnel(proxy, target, signal));
  try {
    const trust = ca === "" ? { secureContext: await getSystemContext() } : { ca };
    const headers = { accept: "application/json", "user-agent": "swarmd" };
    const options = { agent: false, headers, signal, socket, ...trust };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      (isTls ? requestHttps : requestHttp)(target, options, resolve).on("error", reject).end();
    });
    const body = await readBody(response, responseBytesMax);
    if (response.statusCode !== 200) throw new Error(`HTTP status ${response.statusCode}`);
    return JSON.parse(body.toString());
  } catch (error) {
    // The parser's message quotes the response, which the client may have no right to read.
    if (error instanceof SyntaxError) throw new Error("the response is not JSON");
    throw signal.aborted ? new Error("the request timed out") : error;
  } finally {
    socket?.destroy();
  }
}
