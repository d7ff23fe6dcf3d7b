// Three managers with real Traefik, and a machine outside the swarm with Pebble (an ACME CA), its DNS server and the
// clients.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";
import { collectPrograms } from "../../../scripts/lib/images/program-image.ts";
import { importImage } from "../../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "./shop-images.ts";

export const hostNames: readonly string[] = ["one", "two", "three"];

/** Answers with its name and the client's address, and finishes its requests when it is stopped. */
const server = `
const server = require("node:http").createServer((request, response) =>
  response.end(process.env.NAME + " " + request.headers["x-forwarded-for"]));
server.listen(8080);
process.on("SIGTERM", () => server.close(() => process.exit(0)));
`;

/** Sends requests to every node over keep-alive connections until its input ends. */
const caller = `
const [, host, ca, ...addresses] = process.argv;
const https = require("node:https");
const options = { agent: new https.Agent({ keepAlive: true }), ca: require("node:fs").readFileSync(ca), servername: host, headers: { host } };
const result = { count: 0, failures: [] };
let isOn = true;
process.stdin.on("end", () => { isOn = false; }).resume();
const call = (address) => new Promise((resolve) =>
  https.get({ ...options, host: address }, (response) => response.resume().on("end", () => resolve(response.statusCode)))
    .on("error", (error) => resolve(error.message)));
Promise.all(addresses.map(async (address) => {
  while (isOn) {
    const status = await call(address);
    result.count += 1;
    if (status !== 200) result.failures.push(address + ": " + status);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
})).then(() => process.stdout.write(JSON.stringify(result), () => process.exit(0)));
`;

export interface LoadResult {
  readonly count: number;
  readonly failures: readonly string[];
}

export class GatewayLab {
  readonly hosts: ContainerHosts;
  readonly #children: ChildProcess[] = [];
  #pebble: ChildProcess | undefined;
  #pebbleLog = "";
  outsideAddress = "";

  private constructor(hosts: ContainerHosts) {
    this.hosts = hosts;
  }

  static async start(): Promise<GatewayLab> {
    const lab = new GatewayLab(await ContainerHosts.start("gtw", hostNames, { managers: 3 }));
    try {
      const app = {
        name: "app:1",
        entries: await collectPrograms({
          programs: {
            "/node": process.execPath,
            "/bash": "/bin/bash",
          },
        }),
        changes: [`ENTRYPOINT ${JSON.stringify(["/node", "-e", server])}`],
      };
      for (const image of [await buildTraefikImage(), app]) {
        await Promise.all(
          hostNames.map((name) => importImage(lab.hosts.engine(name).socketPath, image)),
        );
      }
      await lab.#startPebble();
      return lab;
    } catch (error) {
      await lab.destroy();
      throw error;
    }
  }

  get addresses(): readonly string[] {
    return this.hosts.local.managers.map(({ address }) => address?.split(":")[0] ?? "");
  }

  /** The number of orders that the CA has accepted. */
  get orderCount(): number {
    return this.#pebbleLog.split("Added order").length - 1;
  }

  path(name: string): string {
    return join(this.hosts.local.directory, name);
  }

  /** Writes NAME.pem and NAME.key. */
  async createSelfSigned(name: string, alternativeName: string): Promise<void> {
    await runOrThrow("openssl", [
      ..."req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test".split(" "),
      ...["-addext", `subjectAltName=${alternativeName}`],
      ...["-keyout", this.path(`${name}.key`), "-out", this.path(`${name}.pem`)],
    ]);
  }

  /** Requests a URL from one node, and trusts only the root in `roots`. */
  curl(
    address: string,
    url: string,
    roots = "root.pem",
    ...more: readonly string[]
  ): Promise<string> {
    const trust = ["--cacert", this.path(roots), "--connect-to", `::${address}:`];
    return this.hosts.runOutside(
      "curl",
      "-sS",
      "--noproxy",
      "*",
      "-m",
      "10",
      ...trust,
      ...more,
      url,
    );
  }

  /** Runs `action` while clients call every node. */
  async underLoad(host: string, action: () => Promise<unknown>): Promise<LoadResult> {
    const words = [process.execPath, "-e", caller, host, this.path("root.pem"), ...this.addresses];
    const child = await this.#spawn(words);
    let output = "";
    child.stdout?.on("data", (chunk) => {
      output += chunk;
    });
    const closed = once(child, "close");
    await action().finally(() => child.stdin?.end());
    await closed;
    return JSON.parse(output);
  }

  stopPebble(): void {
    this.#pebble?.kill();
  }

  async destroy(): Promise<void> {
    for (const child of this.#children) child.kill();
    await this.hosts.destroy();
  }

  async #startPebble(): Promise<void> {
    const { hosts } = this;
    const card = await hosts.runOutside("ip", "-4", "-o", "addr", "show", "eth0");
    this.outsideAddress = /inet ([\d.]+)/.exec(card)?.[1] ?? "";
    await this.createSelfSigned("pebble", `IP:${this.outsideAddress}`);
    const pebble = {
      listenAddress: ":14000",
      managementListenAddress: ":15000",
      certificate: this.path("pebble.pem"),
      privateKey: this.path("pebble.key"),
      httpPort: 80,
    };
    writeFileSync(this.path("pebble.json"), JSON.stringify({ pebble }));
    const dns = ["-defaultIPv4", this.addresses[1] ?? "", "-defaultIPv6", ""];
    const unused = ["-http01", "", "-https01", "", "-tlsalpn01", ""];
    (await this.#spawn(["pebble-challtestsrv", ...dns, ...unused])).stdout?.resume();
    this.#pebble = await this.#spawn([
      ...["env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=10", "pebble"],
      ...["-config", this.path("pebble.json"), "-dnsserver", "127.0.0.1:8053"],
    ]);
    this.#pebble.stdout?.on("data", (chunk) => {
      this.#pebbleLog += chunk;
    });
    const url = `https://${this.outsideAddress}:15000/roots/0`;
    const readRoot = (): Promise<string> => this.curl(this.outsideAddress, url, "pebble.pem");
    writeFileSync(this.path("root.pem"), await hosts.until("Pebble's root", readRoot, /END CERT/));
  }

  async #spawn(command: readonly string[]): Promise<ChildProcess> {
    const [program = "", ...words] = [...(await this.hosts.launcherOutside()), ...command];
    const child = spawn(program, words, { stdio: ["pipe", "pipe", "ignore"] });
    this.#children.push(child);
    return child;
  }
}
