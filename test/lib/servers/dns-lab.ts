// BIND and Pebble in a network namespace of their own, where name servers can have port 53 and nothing has port 80.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run, runOrThrow, waitUntil } from "../../../scripts/lib/base/run.ts";

const primary = "127.0.0.2";
const secondary = "127.0.0.3";

/** The records of each zone. Only `example.org` has the secondary, which gets no notifications. */
const zones = {
  "example.com": [
    `ns1 A ${primary}`,
    `ns2 A ${secondary}`,
    "* CNAME balancer.invalid.",
    "_acme-challenge.aliased.in CNAME aliased.example.net.",
    "_acme-challenge.cut.in NS ns2",
  ],
  "example.net": ["*.wild CNAME balancer.invalid.", "own.wild A 127.0.0.1"],
  "example.org": ["@ NS ns2.example.com.", '_acme-challenge TXT "foreign"'],
};

export class DnsLab {
  readonly #directory: string;
  readonly #children: ChildProcess[] = [];
  /** Runs a command in the namespace. */
  launcher: readonly string[] = [];
  pebbleLog = "";

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The flags that make `gateway enable` use these servers. */
  get gatewayFlags(): readonly string[] {
    const acme = ["--acme-directory", "https://127.0.0.1:14000/dir"];
    return [...acme, "--acme-roots", this.path("pebble.pem"), "--dns-resolver", primary];
  }

  /** Writes two keys with the same name: `right.key`, and `wrong.key`, which BIND does not know. */
  async start(): Promise<void> {
    const script = `for a in ${primary} ${secondary}; do ip address add $a dev lo; done
      ip link set lo up; echo; exec sleep infinity`;
    const holder = this.spawn("unshare", "--net", "sh", "-c", script);
    await once(holder.stdout ?? holder, "data");
    this.launcher = ["nsenter", "--net", "--target", String(holder.pid)];
    for (const name of ["right.key", "wrong.key"])
      writeFileSync(this.path(name), (await runOrThrow("tsig-keygen", ["acme"])).stdout);
    await this.#startBind(
      primary,
      Object.entries(zones).map(([zone, records]) => this.#writeZone(zone, "ns1", records)),
    );
    await this.#startBind(secondary, [
      this.#writeZone("_acme-challenge.cut.in.example.com", "ns2", []),
      `zone "example.org" { type secondary; primaries { ${primary}; }; };`,
    ]);
    await this.#startPebble();
  }

  path(name: string): string {
    return join(this.#directory, name);
  }

  async dig(...words: readonly string[]): Promise<string> {
    const [program = "", ...rest] = [...this.launcher, "dig", "+short", "+tries=1", ...words];
    return (await run(program, rest)).stdout;
  }

  async readTxt(name: string): Promise<readonly string[]> {
    return (await this.dig(`@${primary}`, "TXT", name)).match(/(?<=^")[^"]*/gm) ?? [];
  }

  async notifySecondary(): Promise<void> {
    await this.dig("-b", primary, `@${secondary}`, "+opcode=notify", "SOA", "example.org");
  }

  spawn(...command: readonly string[]): ChildProcess {
    const [program = "", ...words] = [...this.launcher, ...command];
    const child = spawn(program, words, { stdio: ["ignore", "pipe", "ignore"] });
    this.#children.push(child);
    return child;
  }

  stop(): void {
    for (const child of this.#children) child.kill("SIGKILL");
  }

  /** Returns the zone's statement. */
  #writeZone(zone: string, server: string, records: readonly string[]): string {
    const name = `${server}.example.com.`;
    const head = [
      "$TTL 300",
      `@ SOA ${name} ops.example.com. 1 3600 600 86400 300`,
      `@ NS ${name}`,
    ];
    writeFileSync(this.path(zone), [...head, ...records, ""].join("\n"));
    const grant = "update-policy { grant acme zonesub TXT; };";
    return `zone "${zone}" { type primary; file "${this.path(zone)}"; ${grant} };`;
  }

  async #startBind(address: string, statements: readonly string[]): Promise<void> {
    const directory = this.path(address);
    mkdirSync(directory);
    const options = `options { directory "${directory}"; listen-on { ${address}; }; listen-on-v6 { none; };
      pid-file none; session-keyfile none; notify no; dnssec-validation no; allow-transfer { any; }; };`;
    const file = join(directory, "named.conf");
    const key = `include "${this.path("right.key")}";`;
    writeFileSync(file, [options, "controls {};", key, ...statements].join("\n"));
    this.spawn("named", "-g", "-n", "1", "-c", file);
    const readSerial = () => this.dig(`@${address}`, "SOA", "example.org");
    await waitUntil(async () => (await readSerial()).startsWith("ns1.") || undefined, {
      what: `BIND to serve on ${address}`,
      timeoutMs: 30_000,
    });
  }

  async #startPebble(): Promise<void> {
    const [certificate, privateKey] = [this.path("pebble.pem"), this.path("pebble.key")];
    await runOrThrow("openssl", [
      ..."req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test".split(" "),
      ...["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", privateKey, "-out", certificate],
    ]);
    const pebble = { listenAddress: "127.0.0.1:14000", certificate, privateKey, httpPort: 80 };
    writeFileSync(this.path("pebble.json"), JSON.stringify({ pebble }));
    const flags = ["-config", this.path("pebble.json"), "-dnsserver", `${primary}:53`];
    this.spawn("env", "PEBBLE_VA_NOSLEEP=1", "pebble", ...flags).stdout?.on("data", (chunk) => {
      this.pebbleLog += chunk;
    });
    await waitUntil(async () => this.pebbleLog.includes("Listening on") || undefined, {
      what: "Pebble to listen",
      timeoutMs: 30_000,
    });
  }
}
