// HAProxy in front of one gateway node, in the three usual setups. It runs on the machine outside the swarm.
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import type { GatewayLab } from "./gateway-lab.ts";

export const frontAddresses = {
  /** Terminates TLS, redirects all HTTP, and connects with HTTPS. */
  cdn: "192.0.2.201",
  /** Terminates TLS and connects with HTTP. */
  offloading: "192.0.2.202",
  /** Passes TCP through with the PROXY protocol. */
  passing: "192.0.2.203",
  /** The address from which all three connect. */
  source: "192.0.2.210",
} as const;

/** Serves `front.pem` for `*.example.com`. Returns the function that stops it. */
export async function startHaproxy(lab: GatewayLab): Promise<() => void> {
  const { hosts, pebble } = lab;
  const { cdn, offloading, passing, source } = frontAddresses;
  const [node] = lab.addresses;
  for (const address of Object.values(frontAddresses))
    await hosts.runOutside("ip", "addr", "add", `${address}/32`, "dev", "eth0");
  await pebble.createSelfSigned("front", "DNS:*.example.com");
  const pair = pebble.path("front.pair");
  writeFileSync(
    pair,
    ["pem", "key"].map((it) => readFileSync(pebble.path(`front.${it}`))).join(""),
  );
  const config = `defaults
  mode http
  timeout connect 10s
  timeout client 60s
  timeout server 60s
  source ${source}
# Pebble connects to port 80 even after a redirect to HTTPS.
listen sniffing
  mode tcp
  bind ${cdn}:80
  tcp-request inspect-delay 10s
  tcp-request content accept if HTTP || { req.ssl_hello_type 1 }
  use-server plain if HTTP
  server plain ${cdn}:81 weight 0
  server tls ${cdn}:443
listen cdn
  bind ${cdn}:81
  bind ${cdn}:443 ssl crt ${pair}
  option forwardfor
  http-request redirect scheme https unless { ssl_fc }
  server node ${node}:443 ssl verify none sni ssl_fc_sni
listen offloading
  bind ${offloading}:443 ssl crt ${pair}
  option forwardfor
  http-request set-header X-Forwarded-Proto https
  server node ${node}:80
listen passing
  mode tcp
  bind ${passing}:80,${passing}:443
  server node ${node} send-proxy-v2
`;
  writeFileSync(pebble.path("haproxy.cfg"), config);
  const command = ["haproxy", "-db", "-f", pebble.path("haproxy.cfg")];
  const [program = "", ...words] = [...(await hosts.launcherOutside()), ...command];
  const child = spawn(program, words, { stdio: ["ignore", "ignore", "inherit"] });
  const ask = (): Promise<string> => pebble.curl(cdn, "http://a/", "front.pem", "-i");
  await hosts.until("HAProxy", ask, /302/);
  return () => child.kill("SIGKILL");
}
