// Pebble, an ACME CA for tests, and its DNS server. Both run on the machine outside the swarm.
import { type ChildProcess, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";
import type { ContainerHosts } from "../../../scripts/lib/hosts/container-hosts.ts";

/** The part of a lab that the CA needs. */
type Lab = Pick<ContainerHosts, "launcherOutside" | "runOutside" | "until"> & {
  readonly local: { readonly directory: string };
};

export class Pebble {
  readonly #hosts: Lab;
  readonly #children: ChildProcess[] = [];
  #log = "";
  #onOrder: (() => void) | undefined;
  /** The address of the machine outside the swarm. */
  readonly address: string;

  private constructor(hosts: Lab, address: string) {
    this.#hosts = hosts;
    this.address = address;
  }

  /** Every host name resolves to `nodeAddress`, unless `resolve` changes it. */
  static async start(hosts: Lab, nodeAddress: string): Promise<Pebble> {
    const card = await hosts.runOutside("ip", "-4", "-o", "addr", "show", "eth0");
    const pebble = new Pebble(hosts, /inet ([\d.]+)/.exec(card)?.[1] ?? "");
    await pebble.#start(nodeAddress).catch((error: unknown) => {
      pebble.stop();
      throw error;
    });
    return pebble;
  }

  /** The flags that make `gateway enable` use this CA, and no registry. */
  get gatewayFlags(): readonly string[] {
    const directory = `https://${this.address}:14000/dir`;
    return [
      "--no-resolve-image",
      "--acme-directory",
      directory,
      "--acme-roots",
      this.path("pebble.pem"),
    ];
  }

  /** The number of orders that the CA has accepted. */
  get orderCount(): number {
    return this.#log.split("Added order").length - 1;
  }

  path(name: string): string {
    return join(this.#hosts.local.directory, name);
  }

  /** Writes NAME.pem and NAME.key. */
  async createSelfSigned(
    name: string,
    alternativeName: string,
    usage = "serverAuth",
  ): Promise<void> {
    await runOrThrow("openssl", [
      ..."req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test".split(" "),
      ...["-addext", `subjectAltName=${alternativeName}`, "-addext", `extendedKeyUsage=${usage}`],
      ...["-keyout", this.path(`${name}.key`), "-out", this.path(`${name}.pem`)],
    ]);
  }

  /** Makes curl send all requests to one node, and trust only the root in `roots`. */
  curlFlags(address: string, roots = "root.pem"): readonly string[] {
    return ["--noproxy", "*", "--cacert", this.path(roots), "--connect-to", `::${address}:`];
  }

  curl(address: string, url: string, roots = "root.pem", ...more: string[]): Promise<string> {
    const flags = ["-sS", "-m", "60", ...this.curlFlags(address, roots), ...more];
    return this.#hosts.runOutside("curl", ...flags, url);
  }

  /** Returns the chain that a node serves for a host. Fails unless this CA issued it. */
  readCertificate(address: string, host: string): Promise<string> {
    const flags = ["-o", "/dev/null", "-w", "%{certs}"];
    return this.curl(address, `https://${host}/`, "root.pem", ...flags);
  }

  /** Gives a host name an A or AAAA record of its own. */
  async resolve(host: string, address: string): Promise<void> {
    const body = JSON.stringify({ host, addresses: [address] });
    const url = `http://dns:8055/add-${address.includes(":") ? "aaaa" : "a"}`;
    await this.curl("127.0.0.1", url, "pebble.pem", "--data", body);
  }

  /** Suspends the CA when it accepts its next order. Resolves to the function that resumes it. */
  suspendAtOrder(): Promise<() => void> {
    const server = this.#children.at(-1);
    return new Promise((resolve) => {
      this.#onOrder = () => {
        this.#onOrder = undefined;
        server?.kill("SIGSTOP");
        resolve(() => server?.kill("SIGCONT"));
      };
    });
  }

  stop(): void {
    for (const child of this.#children) child.kill("SIGKILL");
  }

  async #start(nodeAddress: string): Promise<void> {
    await this.createSelfSigned("pebble", `IP:${this.address}`);
    const pebble = {
      listenAddress: ":14000",
      managementListenAddress: ":15000",
      certificate: this.path("pebble.pem"),
      privateKey: this.path("pebble.key"),
      httpPort: 80,
    };
    writeFileSync(this.path("pebble.json"), JSON.stringify({ pebble }));
    const dns = ["-defaultIPv4", nodeAddress, "-defaultIPv6", ""];
    const unused = ["-http01", "", "-https01", "", "-tlsalpn01", ""];
    (await this.#spawn(["pebble-challtestsrv", ...dns, ...unused])).stdout?.resume();
    const server = await this.#spawn([
      ...["env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=10", "pebble"],
      ...["-config", this.path("pebble.json"), "-dnsserver", "127.0.0.1:8053"],
    ]);
    server.stdout?.on("data", (chunk) => {
      const before = this.orderCount;
      this.#log += chunk;
      if (this.orderCount > before) this.#onOrder?.();
    });
    const url = `https://${this.address}:15000/roots/0`;
    const readRoot = (): Promise<string> => this.curl(this.address, url, "pebble.pem");
    const root = await this.#hosts.until("Pebble's root", readRoot, /END CERT/);
    writeFileSync(this.path("root.pem"), root);
  }

  async #spawn(command: readonly string[]): Promise<ChildProcess> {
    const [program = "", ...words] = [...(await this.#hosts.launcherOutside()), ...command];
    const child = spawn(program, words, { stdio: ["ignore", "pipe", "ignore"] });
    this.#children.push(child);
    return child;
  }
}
