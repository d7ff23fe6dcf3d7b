// Sends requests, through the proxy that `HTTPS_PROXY` names if any. No error contains the proxy's credentials.
//
// The `proxyEnv` option of Node.js (as of 24.21) is not safe in a daemon: after a refused CONNECT it leaves the socket without an
// error listener, so that a reset ends the process, and an abort signal does not reach a tunnel that is being set up.
import { once } from "node:events";
import { type IncomingMessage, type RequestOptions, request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { BlockList, isIP, type Socket } from "node:net";
import { unescape as decodePercent } from "node:querystring";
import { wireTexts } from "@swarmkit/spec/text";
import { exchange } from "../../base/net/http-request.ts";
import { getSystemContext } from "../../tls/system-roots.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

interface OutboundRequest extends Pick<RequestOptions, "headers" | "method"> {
  readonly body?: string | undefined;
  /** Replaces the system's roots unless it is empty. */
  readonly ca?: string;
  readonly allowsHttp?: boolean;
  readonly proxy: URL | undefined;
  readonly signal: AbortSignal;
}

/** Does not follow redirects. The connection closes when the response has been read or destroyed. */
export async function sendRequest(
  target: URL,
  { allowsHttp, body, ca, headers, method, proxy, signal }: OutboundRequest,
): Promise<IncomingMessage> {
  const isPlain = allowsHttp && target.protocol === "http:";
  const trust = !isPlain && (ca ? { ca } : { secureContext: await getSystemContext() });
  const socket = proxy && (await openTunnel(proxy, target, signal));
  const options = { method, headers, agent: false, signal, socket, ...trust };
  try {
    const call = (isPlain ? requestHttp : requestHttps)(target, options);
    const response = await exchange(call.setHeader("user-agent", "swarmd"), body, async (it) => it);
    return response.once("close", () => socket?.destroy());
  } catch (error) {
    socket?.destroy();
    throw error;
  }
}

/** Returns undefined if the connection is direct. Throws if the variable is invalid. */
export function findProxy(environment: Environment, target: URL): URL | undefined {
  if (target.protocol !== "https:") return undefined;
  const read = (name: string): string =>
    environment[name.toLowerCase()]?.trim() || environment[name]?.trim() || "";
  const text = read("HTTPS_PROXY");
  const exemptions = read("NO_PROXY").toLowerCase().split(/[\s,]/).filter(Boolean);
  if (text === "" || exemptions.some((entry) => isExempt(target, entry))) return undefined;
  const proxy = URL.parse(text.includes("://") ? text : `http://${text}`);
  // With an unescaped slash in the password, the credentials would be taken for the host and the port.
  const isOrigin = proxy !== null && proxy.pathname + proxy.search + proxy.hash === "/";
  if (isOrigin && /^https?:$/.test(proxy.protocol)) return proxy;
  throw new Error(
    wireTexts.proxyInvalid.format(
      "use http://[USER:PASSWORD@]HOST:PORT or https://, and percent-encode the credentials",
    ),
  );
}

/** An entry is `*`, a CIDR range, or a domain or an address with an optional port. */
function isExempt(target: URL, entry: string): boolean {
  const host = hostOf(target);
  if (entry === "*" || entry === host) return true;
  if (entry.includes("/")) return isInRange(host, entry);
  const domain = entry.replace(/^\*?\./, "");
  const names = [target.hostname, endpointOf(target)];
  return names.some((name) => name === domain || (!isIP(host) && name.endsWith(`.${domain}`)));
}

function isInRange(host: string, range: string): boolean {
  const [, network = "", length = ""] = /^(.*)\/(\d+)$/.exec(range) ?? [];
  const version = isIP(host);
  const [family, lengthMax] = version === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  if (version === 0 || isIP(network) !== version || Number(length) > lengthMax) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(length), family);
  return list.check(host, family);
}

/** Returns a connection to the target, on which the caller starts TLS. */
async function openTunnel(proxy: URL, target: URL, signal: AbortSignal): Promise<Socket> {
  const { password, username } = proxy;
  const login = Buffer.from(decodePercent(`${username}:${password}`)).toString("base64");
  const path = endpointOf(target);
  const headers = {
    host: path,
    ...(username + password !== "" && { "proxy-authorization": `Basic ${login}` }),
  };
  const options = { method: "CONNECT", path, headers, agent: false, signal };
  // The Host header names the target, so it must not choose the name in the proxy's certificate.
  const tls = proxy.protocol === "https:" && {
    secureContext: await getSystemContext(),
    servername: isIP(hostOf(proxy)) ? "" : proxy.hostname,
  };
  const call = (tls ? requestHttps : requestHttp)(proxy.origin, { ...options, ...tls });
  // The listener outlives `once`, because an abort also makes the request fail.
  const [{ statusCode }, socket] = await once(call.on("error", () => {}).end(), "connect");
  if (statusCode >= 200 && statusCode < 300) return socket;
  socket.destroy();
  throw new Error(wireTexts.proxyRefused.format(path, String(statusCode)));
}

function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, "");
}

function endpointOf({ hostname, port }: URL): string {
  return `${hostname}:${port || 443}`;
}
