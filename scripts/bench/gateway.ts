// Measures the gateway's throughput against the same Traefik with a static file, and how soon a change is live among
// 1,000 routes. Both proxies run on one host, and reach nginx on another over the same overlay network.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../lib/base/run.ts";
import { hasCondaProgramsFor } from "../lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { collectPrograms } from "../lib/images/program-image.ts";
import { type ImportOptions, importImage } from "../lib/images/test-image.ts";
import { buildTraefikImage } from "../lib/images/traefik-image.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const what = "gateway";
const host = "shop.bench.test";
const staticPort = 8443;
const routeCount = 1000;
const nginxConfig = `daemon off; master_process off; pid /tmp/pid; user root; events {}
http { access_log off; keepalive_requests 1000000; server { listen 8080; return 200 "hello"; }
${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path /tmp;`).join(" ")} }`;

export async function measureGateway(
  { signal }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  const isPossible =
    hasGoEngine(what) &&
    hasNetworkLabFor(what) &&
    hasProgramsFor(what, ["nginx", "openssl", "wrk"]) &&
    hasCondaProgramsFor(what, ["traefik"]);
  if (!isPossible) return [];
  const hosts = await ContainerHosts.start("bgw", ["back", "edge"], productionHeartbeat);
  try {
    await deployGateway(hosts);
    await deployStatic(hosts);
    const rates = { gateway: [] as number[], static: [] as number[] };
    const order = [
      ["gateway", 443],
      ["static", staticPort],
    ] as const;
    for (let round = 0; round < rounds; round += 1) {
      signal.throwIfAborted();
      for (const [name, port] of round % 2 === 0 ? order : order.toReversed()) {
        rates[name].push(await measureRate(hosts, port));
      }
    }
    await addRoutes(hosts);
    const changes: number[] = [];
    for (let round = 0; round < rounds; round += 1) changes.push(await timeChange(hosts, round));
    const rows: readonly (readonly [string, string, readonly number[]])[] = [
      ["HTTPS requests, gateway", "1/s", rates.gateway],
      ["HTTPS requests, Traefik with a static file", "1/s", rates.static],
      ["gateway / static file", "×", ratios(rates.gateway, rates.static)],
      ["route change until served, 1,000 routes", "ms", changes],
    ];
    return rows.map(([name, unit, values]) => ({ name, unit, summary: summarize(values) }));
  } finally {
    await hosts.destroy();
  }
}

function ctl(hosts: ContainerHosts, line: string): Promise<string> {
  return hosts.local.mustCtl(...line.split(" "));
}

function pathOf({ local }: ContainerHosts, name: string): string {
  return join(local.directory, name);
}

async function buildNginxImage(): Promise<ImportOptions> {
  const entries = await collectPrograms({
    programs: { "/nginx": "/usr/sbin/nginx" },
    entries: [{ type: "file", path: "nginx.conf", data: Buffer.from(nginxConfig) }],
  });
  return { name: "nginx:1", entries, changes: ['CMD ["/nginx", "-c", "/nginx.conf"]'] };
}

async function deployGateway(hosts: ContainerHosts): Promise<void> {
  await importImage(hosts.engine("edge").socketPath, await buildTraefikImage());
  await importImage(hosts.engine("back").socketPath, await buildNginxImage());
  const [certificate, key] = [pathOf(hosts, "cert.pem"), pathOf(hosts, "key.pem")];
  await runOrThrow("openssl", [
    ..."req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench".split(" "),
    ...["-addext", "subjectAltName=DNS:*.bench.test", "-keyout", key, "-out", certificate],
  ]);
  // The static Traefik is an ordinary service on the gateway's network.
  const settings = "--acme-directory none --constraint node.hostname==edge --isolate=false";
  await ctl(hosts, `gateway enable --no-resolve-image ${settings}`);
  await ctl(hosts, `certificate add bench --cert ${certificate} --key ${key}`);
  // With more than one task, GET requests pass through the failover service.
  const flags = `--replicas 2 --route ${host}:8080 --constraint node.hostname==back`;
  await ctl(hosts, `service create --name shop ${flags} nginx:1`);
}

async function deployStatic(hosts: ContainerHosts): Promise<void> {
  const addresses = await Promise.all(
    ["shop.1", "shop.2"].map((task) => hosts.addressOf(task, "swarmkit-gateway")),
  );
  const servers = addresses.map((address) => ({ url: `http://${address}:8080` }));
  const pair = { certFile: "/cert.pem", keyFile: "/key.pem" };
  const config = {
    http: {
      routers: { shop: { rule: `Host(\`${host}\`)`, service: "shop", tls: {} } },
      services: { shop: { loadBalancer: { servers } } },
    },
    tls: { stores: { default: { defaultCertificate: pair } } },
  };
  writeFileSync(pathOf(hosts, "static.yml"), JSON.stringify(config));
  const files = ["cert.pem", "key.pem", "static.yml"];
  for (const name of files) await ctl(hosts, `config create ${name} ${pathOf(hosts, name)}`);
  const words = [
    "service create --name static --network swarmkit-gateway --constraint node.hostname==edge",
    `--publish mode=host,published=${staticPort},target=8443`,
    ...files.map((name) => `--config ${name}`),
    "traefik:v3.7 --global.checkNewVersion=false --global.sendAnonymousUsage=false",
    "--entryPoints.https.address=:8443 --providers.file.filename=/static.yml",
  ];
  await ctl(hosts, words.join(" "));
}

async function measureRate(hosts: ContainerHosts, port: number): Promise<number> {
  const url = `https://${hosts.engine("edge").address}:${port}/`;
  const report = await hosts.runOutside("wrk", "-t1", "-c32", "-d5s", "-H", `Host: ${host}`, url);
  if (/Non-2xx|Socket errors/.test(report)) throw new Error(`requests failed: ${report}`);
  return Number(/Requests\/sec: *([\d.]+)/.exec(report)?.[1]);
}

/** Each route has its own service, which is the most work for the proxy. */
async function addRoutes(hosts: ContainerHosts): Promise<void> {
  const services = Array.from({ length: routeCount - 1 }, (_, index) => {
    const labels = { "swarmkit.ts.routes": `site${index}.bench.test:8080` };
    return [`site${index}`, { image: "nginx:1", deploy: { replicas: 0, labels } }];
  });
  const file = pathOf(hosts, "compose.yaml");
  const networks = { default: { external: true, name: "swarmkit-gateway" } };
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(services), networks }));
  await ctl(hosts, `stack deploy --detach --resolve-image never -f ${file} sites`);
  // The first change ends the route to the whole host, so it may be served early. The second follows all others.
  for (const round of [-2, -1]) await timeChange(hosts, round);
}

/** Includes the start of swarmctl. */
async function timeChange(hosts: ContainerHosts, round: number): Promise<number> {
  const url = `https://${hosts.engine("edge").address}/round${round}`;
  const poll = `until curl -fsk --noproxy '*' -H 'Host: ${host}' ${url}; do sleep 0.03; done`;
  const start = performance.now();
  await ctl(hosts, `service update --detach shop --route ${host}/round${round}:8080`);
  await hosts.runOutside("sh", "-c", poll);
  return performance.now() - start;
}
