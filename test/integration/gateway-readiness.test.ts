// Tests `--health-action unroute` under load, with real Traefik on three hosts. The tests run in order.
import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { GatewayLab } from "../lib/apps/gateway-lab.ts";

const what = "readiness";
const isPossible =
  hasGoEngine("gateway-readiness.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["openssl", "pebble", "wrk"]) &&
  hasCondaProgramsFor(what, ["traefik"]);

const host = "shop.example.com";
const connections = 12;
/** Port 8081 tells when each path was last requested. The delay keeps wrk from taking all of the CPU. */
const server = `const last = {}, open = new Map();
http.createServer({ keepAliveTimeout: 0 }, ({ url, socket }, response) => {
  last[url] = Date.now();
  if (!open.has(socket)) socket.on("close", () => open.delete(socket));
  open.set(socket, url);
  setTimeout(() => response.end("ok"), url === "/slow" ? 10000 : 300);
}).listen(8080);
http.createServer((_, response) => response.end(JSON.stringify({ last, open: [...open.values()], now: Date.now() }))).listen(8081);
process.on("SIGTERM", () => process.exit());`;

interface Requests {
  readonly last: Readonly<Record<string, number>>;
  /** The last path of each open connection. */
  readonly open: readonly string[];
  readonly now: number;
}

let lab: GatewayLab;

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    lab = await GatewayLab.start(productionHeartbeat);
    await ctl("gateway enable --email ops@example.com", ...lab.pebble.gatewayFlags);
    await ctl("network create --ipv6 back");
    await ctl("network create mixed");
    await ctl("service create --update-monitor 1s --name client --network back app:1");
    await ctl(
      `service create --name web --replicas 2 --network back --network mixed -p 8000:8080 --route ${host}:8080 --update-monitor 1s --entrypoint /node`,
      ..."--health-action unroute --health-interval 1s --health-retries 1 --health-start-period 60s".split(
        " ",
      ),
      ...["--health-cmd", "/bash -c '[ ! -s /sick ] && : </dev/tcp/127.0.0.1/8080'"],
      ...["app:1", "-e", server],
    );
    for (const address of lab.addresses) await untilGateway(address, /^ok200/);
  });

  afterAll(() => lab?.destroy());

  test.for(["keep-alive", "close"])(
    "an unhealthy task gets no requests with Connection: %s",
    async (mode, { annotate }) => {
      await annotate(await flapUnderLoad(mode));
    },
  );
  test("without a healthy task, responses finish and new requests are refused", failAll);
  test("a Docker node resolves a task only while it is healthy", flapBesideDocker);
  test("an update replaces unhealthy tasks, and a limit restarts them", replace);
});

/** Returns the measurements. */
async function flapUnderLoad(mode: string): Promise<string> {
  const { hosts } = lab;
  const before = await ctl("service ps web -q");
  const outside = await hosts.launcherOutside();
  const [client, sibling] = [await hosts.launcherOf("client"), await hosts.launcherOf("web.1")];
  const virtualIp = await resolve("web");
  const targets: readonly (readonly [string, readonly string[], string])[] = [
    ["/gateway", outside, `https://${lab.addresses[0]}`],
    ["/vip", client, `http://${virtualIp}:8080`],
    ["/vip6", client, `http://[${await resolve("web", 6)}]:8080`],
    ["/hairpin", sibling, `http://${virtualIp}:8080`],
    ...lab.addresses.map((it, index) => [`/mesh${index}`, outside, `http://${it}:8000`] as const),
  ];
  const load = (connection: string) =>
    targets.map(([path, launcher, url]) => startWrk(launcher, url + path, connection));
  const untilAllArrive = (since: number) =>
    untilRequests(({ last }) => targets.every(([path]) => (last[path] ?? 0) > since));
  const stops = load(mode);
  await untilAllArrive(Date.now());
  const failedAt = await fail("web.1");
  await untilReplicas("1/2");
  const { last, open } = await untilRequests(({ now }) => now > failedAt + 8000);
  expect(await resolve("tasks.web")).toBe(await hosts.addressOf("web.2", "back"));
  expect(await ctl("task why web")).toContain("is unhealthy on");
  expect(await ctl("service ps web")).toContain("RUNNING (unhealthy)");
  await recover("web.1");
  await untilReplicas("2/2");
  // Established connections stay with the other task, including those opened before a node has learned of the recovery.
  const newcomers = mode === "close" ? [] : load("close");
  await untilAllArrive(Date.now());
  const reports = await Promise.all([...stops, ...newcomers].map((stop) => stop()));
  const results = targets.map(([path], index) => ({
    path,
    lastMs: (last[path] ?? 0) - failedAt,
    ...reports[index],
  }));
  const figures = JSON.stringify(results);
  for (const { errors, lastMs, path, requests } of results) {
    expect(requests, figures).toBeGreaterThan(0);
    expect(lastMs, figures).toBeLessThan(2000);
    expect(errors, figures).toBeLessThanOrEqual(
      mode === "close" || path === "/gateway" ? 0 : connections,
    );
  }
  expect(
    open.filter((path) => /vip|hairpin|mesh/.test(path)),
    figures,
  ).toEqual([]);
  expect((await resolve("tasks.web")).split(",")).toHaveLength(2);
  expect(await ctl("service ps web -q")).toBe(before);
  return figures;
}

async function failAll(): Promise<void> {
  const {
    addresses: [address = ""],
    hosts,
  } = lab;
  const virtualIp = await resolve("web");
  const since = await fail("web.2");
  await untilRequests(({ now }) => now > since + 2000);
  const slow = curl("client", `${virtualIp}:8080/slow`);
  await untilRequests(({ open }) => open.includes("/slow"));
  await fail("web.1");
  expect(await slow).toBe("ok");
  await untilGateway(address, /503$/);
  await expect(curl("client", `${virtualIp}:8080`)).rejects.toThrow("(7)");
  expect(await curl("client", `${await hosts.addressOf("web.1", "back")}:8080`)).toBe("ok");
  await curl("web.1", `${await resolve("client")}:8080`);
  expect(await ctl("task exec web.1 /bash -c", "echo inside")).toContain("inside");
  await recover("web.1");
  await untilGateway(address, /^ok200/);
}

async function flapBesideDocker(): Promise<void> {
  const { hosts } = lab;
  const engine = await hosts.addDocker("docker");
  await ctl(
    "service create --name guest --network mixed --constraint node.hostname==docker swarmkit-test:latest",
  );
  const guest = (await engine.docker("ps", "-q")).trim();
  const ask = () => engine.docker("exec", guest, "wget", "-qO-", "http://tasks.web:8080");
  await hosts.until("an answer", ask, /^ok/);
  await fail("web.1");
  await hosts.until("an unknown name", ask, /bad address/);
  await recover("web.1");
  await hosts.until("an answer", ask, /^ok/);
}

async function replace(): Promise<void> {
  await expect(ctl("service scale web=2")).rejects.toThrow("web.2 stays unhealthy");
  await fail("web.1");
  await untilReplicas("0/2");
  await ctl("service update web --health-restart-after 3s");
  expect(await ctl("service ps web")).not.toContain("FAILED");
  await fail("web.1");
  await lab.hosts.local.untilOutput(["service", "ps", "web"], /FAILED.*unhealthy container/);
  await untilReplicas("2/2");
}

/** Returns the function that stops the load. */
function startWrk(launcher: readonly string[], url: string, mode: string) {
  const headers = ["-H", `Host: ${host}`, "-H", `Connection: ${mode}`];
  const [program = "", ...words] = [
    ...launcher,
    // A signal would reach only the launcher.
    ...["sh", "-c", 'wrk "$@" & read _; kill -INT $!; wait', "sh"],
    "-t1",
    `-c${connections}`,
    "-d5m",
    "--timeout",
    "10s",
    ...headers,
    url,
  ];
  const child = spawn(program, words, { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.stdin.end());
  const output = text(child.stdout);
  return async () => {
    child.stdin.end();
    const report = await output;
    const counts = report.match(/(?<=(?:connect|read|write|timeout|responses:) )\d+/g) ?? [];
    const requests = Number(/(\d+) requests in/.exec(report)?.[1]);
    return { requests, errors: counts.reduce((sum, count) => sum + Number(count), 0) };
  };
}

/** Returns when the engine found the task unhealthy. */
async function fail(task: string): Promise<number> {
  const { hosts } = lab;
  const since = Date.now();
  const id = await hosts.exec(task, "/bash", "-c", "echo >/sick; echo -n $HOSTNAME");
  const findFailure = async (): Promise<string> => {
    const log = await Promise.any(
      [...hosts.engines.values()].map((engine) =>
        engine.docker("inspect", "-f", "{{json .State.Health.Log}}", id.trim()),
      ),
    );
    const probes: readonly { End: string; ExitCode: number }[] = JSON.parse(log);
    return probes.find(({ End, ExitCode }) => ExitCode !== 0 && Date.parse(End) > since)?.End ?? "";
  };
  return Date.parse(await hosts.until("a failed check", findFailure, /^\d/));
}

function recover(task: string): Promise<string> {
  return lab.hosts.exec(task, "/bash", "-c", ": >/sick");
}

async function untilRequests(isWanted: (requests: Requests) => boolean): Promise<Requests> {
  const launcher = await lab.hosts.launcherOf("web.1");
  const ask = async (): Promise<string> => {
    const answer = await lab.hosts.runOutside(...launcher, ...curlWords, "127.0.0.1:8081");
    return isWanted(JSON.parse(answer)) ? answer : `not yet: ${answer}`;
  };
  return JSON.parse(await lab.hosts.until("the requests of web.1", ask, /^{/));
}

function untilReplicas(count: string): Promise<string> {
  return lab.hosts.local.untilOutput(["service", "ls"], new RegExp(`web .*${count}`));
}

function untilGateway(address: string, wanted: RegExp): Promise<string> {
  const ask = () => lab.pebble.curl(address, `https://${host}/`, "root.pem", "-w", "%{http_code}");
  return lab.hosts.until("the gateway", ask, wanted);
}

const curlWords = ["curl", "-sS", "--noproxy", "*", "-m", "30"];

async function curl(task: string, url: string): Promise<string> {
  return await lab.hosts.runOutside(...(await lab.hosts.launcherOf(task)), ...curlWords, url);
}

async function resolve(name: string, version = 4): Promise<string> {
  const script = `dns.resolve${version}("${name}", (error, found) => console.log(error?.code ?? found.join()))`;
  return (await lab.hosts.exec("client", "/node", "-e", script)).trim();
}

function ctl(line: string, ...more: readonly string[]): Promise<string> {
  return lab.hosts.local.mustCtl(...line.split(" "), ...more);
}
