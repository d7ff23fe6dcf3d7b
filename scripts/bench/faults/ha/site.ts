// examples/ha on three managers, deployed as its README says.
import { randomUUID } from "node:crypto";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describeError, runOrThrow, waitUntil } from "../../../lib/base/run.ts";
import { ContainerHosts, productionHeartbeat } from "../../../lib/hosts/container-hosts.ts";
import { buildHaImages, haExample } from "../../../lib/images/ha-images.ts";
import { installImage } from "../../../lib/images/install-image.ts";
import { buildTraefikImage } from "../../../lib/images/traefik-image.ts";
import { toNodeCommand } from "../../../lib/swarm/local-swarm.ts";
import type { Programs } from "../lab.ts";

export const hostNames: readonly string[] = ["host-1", "host-2", "host-3"];
export const floatingIp = "192.0.2.100";
export const siteName = "notes.ha.test";
const timeoutMs = 300_000;

/** The host that has each role. */
export type Roles = Readonly<Record<"leader" | "primary" | "standby" | "holder", string>>;

export class Site {
  readonly hosts: ContainerHosts;
  readonly swarmd: string;
  readonly signal: AbortSignal;

  constructor(hosts: ContainerHosts, swarmd: string, signal: AbortSignal) {
    this.hosts = hosts;
    this.swarmd = swarmd;
    this.signal = signal;
  }

  /** The user's copy of the example. */
  get project(): string {
    return join(this.hosts.local.directory, "project");
  }

  /** Runs a script in the project on the client's machine, with `swarmctl` connected to the swarm. */
  async shell(script: string): Promise<string> {
    const { managers, manager } = this.hosts.local;
    const { words, environment } = toNodeCommand(
      managers.find((it) => it.isRunning) ?? manager,
      [],
    );
    const swarmctl = [process.execPath, ...words].map((word) => `'${word}'`).join(" ");
    const [program = "", ...launcher] = await this.hosts.launcherOutside();
    const text = `swarmctl() { ${swarmctl} "$@"; }\n${script}`;
    const { stdout } = await runOrThrow(program, [...launcher, "sh", "-ec", text], {
      environment: { ...environment, HA_HOST: siteName },
      cwd: this.project,
      timeoutMs,
    });
    return stdout;
  }

  async deploy(): Promise<void> {
    cpSync(haExample, this.project, { recursive: true });
    cpSync(join(import.meta.dirname, "preloaded.yaml"), join(this.project, "preloaded.yaml"));
    for (const user of ["app", "patroni", "postgres"])
      writeFileSync(join(this.project, `${user}-password.txt`), `${randomUUID()}\n`);
    mkdirSync(join(this.project, "repository"), { recursive: true });
    await this.shell(`
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ha \
  -addext subjectAltName=DNS:$HA_HOST -keyout key.pem -out cert.pem
swarmctl cluster update --floating-ip ${floatingIp}
swarmctl gateway enable --no-resolve-image --acme-directory none
swarmctl certificate add site --cert cert.pem --key key.pem
swarmctl backup enable "$PWD/repository"`);
    await this.shell("swarmctl stack deploy --no-resolve-image -f compose.yaml -f preloaded.yaml");
  }

  async listNotes(): Promise<ReadonlySet<string>> {
    const target = `--resolve $HA_HOST:443:${floatingIp} https://$HA_HOST/notes`;
    return new Set(
      JSON.parse(await this.shell(`curl -fsS --noproxy '*' --cacert cert.pem ${target}`)),
    );
  }

  /** Waits until the site could lose any host. */
  untilWhole(): Promise<Roles> {
    return this.until("all hosts to have rejoined", () => this.#readRoles());
  }

  /** Repeats `check` until it no longer throws. */
  async until<Value>(what: string, check: () => Promise<Value>): Promise<Value> {
    let last = "";
    const attempt = (): Promise<Value | undefined> =>
      check().catch((error) => {
        last = describeError(error);
        return undefined;
      });
    return await waitUntil(attempt, { what, timeoutMs, signal: this.signal }).catch((error) => {
      throw new Error(`${describeError(error)}: ${last}`);
    });
  }

  /** Patroni hands the primary's role only to the synchronous standby. */
  async switchOver({ primary, standby }: Roles): Promise<void> {
    const name = (await this.exec(standby, "db", "printenv PATRONI_NAME")).trim();
    await this.exec(primary, "db", `sh patroni.sh switchover --force --candidate ${name}`);
  }

  /** The other standby becomes the synchronous one while this one restarts. */
  async replaceStandby({ standby }: Roles): Promise<void> {
    await this.exec(standby, "db", "sh patroni.sh restart --force notes $PATRONI_NAME");
  }

  /** Runs a script in the host's container of a service. */
  async exec(hostName: string, service: string, script: string): Promise<string> {
    const engine = this.hosts.engine(hostName);
    const [container] = await engine.findContainers(`^ha_${service}\\.`);
    if (container === undefined) throw new Error(`${hostName} does not run ${service}`);
    return await engine.docker("exec", container, "sh", "-ec", script);
  }

  /** Throws unless every host takes part in everything. */
  async #readRoles(): Promise<Roles> {
    const leader = await this.#readLeader();
    const holders: string[] = [];
    for (const name of hostNames) {
      await this.exec(name, "etcd", "curl -fsS -m 3 localhost:2379/health");
      const addresses = await this.hosts.runOn(name, "ip", "-brief", "address");
      if (addresses.includes(` ${floatingIp}/`)) holders.push(name);
    }
    const hasRole = async (path: string): Promise<string> => {
      const script = `curl -s -m 3 -o /dev/null -w '%{http_code}' localhost:8008/${path}`;
      const codes = await Promise.all(hostNames.map((name) => this.exec(name, "db", script)));
      return only(
        path,
        hostNames.filter((_, index) => codes[index]?.trim() === "200"),
      );
    };
    const primary = await hasRole("primary");
    const query = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'";
    const standbys = Number(await this.exec(primary, "db", `psql -h /tmp -Atc "${query}"`));
    if (standbys !== 2) throw new Error(`${standbys} standbys are streaming`);
    return { leader, primary, standby: await hasRole("sync"), holder: only("holder", holders) };
  }

  async #readLeader(): Promise<string> {
    const { nodes, services, tasks } = await this.hosts.local.api.read();
    for (const { id, description, managerStatus, status } of nodes) {
      if (status.state !== "READY" || managerStatus?.reachability !== "REACHABLE")
        throw new Error(`${description?.hostname} is not a ready and reachable manager`);
      const running = tasks
        .filter((it) => it.nodeId === id && it.desiredState === "RUNNING")
        .filter((it) => it.status.state === "RUNNING")
        .map(({ serviceId }) => services.find((it) => it.id === serviceId)?.spec.annotations.name);
      for (const name of ["ha_etcd", "ha_db", "ha_web", "swarmkit-gateway"])
        if (!running.includes(name)) throw new Error(`${description?.hostname} lacks ${name}`);
    }
    const leaders = nodes.filter(({ managerStatus }) => managerStatus?.leader);
    return only(
      "leader",
      leaders.map(({ description }) => description?.hostname ?? ""),
    );
  }
}

/** Returns hosts that have the images. Disposing of `cleanup` destroys them. */
export async function startHosts(
  programs: Programs,
  cleanup: AsyncDisposableStack,
): Promise<ContainerHosts> {
  const images = [...(await buildHaImages()), await buildTraefikImage()];
  const hosts = await ContainerHosts.start("ha", hostNames, {
    ...productionHeartbeat,
    ...programs,
    managers: hostNames.length,
    restartsEngines: true,
  });
  cleanup.defer(async () => {
    // A graceful shutdown would wait for leadership transfers.
    await Promise.all(hosts.local.nodes.map((node) => node.stop("SIGKILL")));
    await hosts.destroy();
  });
  for (const image of images)
    await Promise.all(hostNames.map((name) => installImage(hosts.engine(name), image)));
  await hosts.local.waitUntilReachable();
  return hosts;
}

function only(role: string, names: readonly string[]): string {
  const [name] = names;
  if (name !== undefined && names.length === 1) return name;
  throw new Error(`${names.length} hosts have the role ${role}`);
}
