// Requests to providers.
import { isSecureUrl } from "@swarmkit/spec/access";
import { readWithinLimit } from "../../base/input-limits.ts";
import { type Environment, requestHttps, type SendOptions } from "../https-request.ts";

export function checkSecure(url: string): void {
  if (!isSecureUrl(url)) throw new Error("the provider has an endpoint that does not use HTTPS");
}

/** `ca` replaces the system's CAs unless it is empty. */
export async function send(
  url: string,
  options: SendOptions,
  environment: Environment,
  ca = "",
): Promise<Response> {
  checkSecure(url);
  if (url.startsWith("http:")) return await fetch(url, options as RequestInit);
  const response = await requestHttps(url, options, environment, ca);
  const init = {
    status: response.statusCode ?? 0,
    headers: { "content-type": response.headers["content-type"] ?? "" },
  };
  return new Response(Buffer.from(await readWithinLimit(response, "token")), init);
}
