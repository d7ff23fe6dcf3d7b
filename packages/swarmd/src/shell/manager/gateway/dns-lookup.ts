// Finds where a challenge's TXT record belongs, and waits until it is served. Only authoritative servers are asked about
// a name that does not exist yet, because a resolver would cache that answer, and the CA may use the same resolver.
import { Resolver } from "node:dns/promises";
import { backOffDelayMs } from "@swarmkit/spec";
import type { TxtRecord } from "../../../core/gateway/dns-challenges.ts";
import { parseDnsServer } from "../../../core/gateway/dns-settings.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { formatHostPort } from "../../base/net/address.ts";
import { pause } from "../../base/pause.ts";
import { AcmeError } from "./acme-http.ts";

const queryLimits = { timeout: 2000, tries: 2 };
const pollDelays = { firstMs: 250, maxMs: 5000 };
/** A label that only a wildcard record answers for. */
const probe = "_swarmkit-probe";
const aliasesMax = 8;
const nameServersMax = 16;
/** Other people's zones supply names, which become arguments and commands of the provider. */
const safeName = /^(?=.{1,253}$)\w[\w-]*(?:\.[\w-]+)*$/;

/** `absent` if the name does not exist. Empty if it has no record of the type, or is delegated. */
type Answer = readonly string[] | "absent";
type Query = (resolver: Resolver) => Promise<readonly string[]>;

interface WaitOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly timeoutMs: Millis;
  /** Whether the settings have changed, so that the order should start again. */
  readonly isOutdated: () => boolean;
}

export class DnsLookup {
  readonly #resolvers: readonly string[];

  /** Without `resolvers`, uses those of the host. */
  constructor(resolvers: readonly string[]) {
    this.#resolvers = resolvers;
  }

  async locate(host: string): Promise<Omit<TxtRecord, "value">> {
    let name = `_acme-challenge.${host.replace(/^\*\./, "")}`;
    for (let count = 0; count <= aliasesMax; count += 1) {
      if (!safeName.test(name)) throw failed(`${JSON.stringify(name)} is not a valid name`);
      const zone = await this.#findZone(parentOf(name));
      const servers = await this.#listServers(zone);
      const askAlias = (it: string): Promise<Answer> =>
        Promise.any(servers.map((server) => ask([server], alias(it)))).catch(() =>
          this.#resolve(alias(it)),
        );
      const answer = await askAlias(name);
      if (answer === "absent") return { name, zone };
      const [target] = answer;
      if (target === undefined) return { name, zone: (await this.#isZone(name)) ? name : zone };
      // A wildcard CNAME answers for every name that does not exist, and is not a delegation.
      const sibling = await askAlias(`${probe}.${parentOf(name)}`);
      if (sibling !== "absent" && sibling[0] === target) return { name, zone };
      name = target.toLowerCase();
    }
    throw failed(`the CNAME records form a loop at ${name}`);
  }

  /** Returns the address of the server that the zone's SOA record names. */
  async findPrimary(zone: string): Promise<string> {
    const [name] = await this.#list(async (it) => [(await it.resolveSoa(zone)).nsname]);
    const [address] = name ? await this.#listAddresses(name) : [];
    if (address !== undefined) return address;
    throw new Error(`the primary server of ${zone} has no address, so set --dns-server`);
  }

  /** If no server is reachable, as behind a firewall that blocks DNS, this waits for the whole time and succeeds. */
  async waitUntilServed(
    record: TxtRecord,
    { clock, isOutdated, signal, timeoutMs }: WaitOptions,
  ): Promise<void> {
    const { name, zone } = record;
    const deadline = clock.now() + timeoutMs;
    const servers = await this.#listServers(zone);
    // A server keeps its last answer, so that a lost packet does not excuse one that lags.
    const serves = new Map<string, boolean>();
    for (let count = 0; ; count += 1) {
      signal.throwIfAborted();
      if (isOutdated()) throw new AcmeError({ type: "outdated", detail: name });
      await Promise.allSettled(
        servers.map(async (server) => {
          serves.set(server, await hasRecord(server, record));
        }),
      );
      const lagging = servers.filter((server) => serves.get(server) === false);
      const isLate = clock.now() >= deadline;
      if (lagging.length === 0 && (serves.size > 0 || isLate)) return;
      if (isLate) {
        const detail = `after ${timeoutMs / 1000} s, ${name} is missing on ${lagging.join(", ")}`;
        throw new AcmeError({ type: "dnsPropagation", detail });
      }
      await pause(clock, backOffDelayMs(pollDelays, count), signal);
    }
  }

  /** Whether some authoritative server answers, and none has the record. */
  async isAbsent(record: TxtRecord): Promise<boolean> {
    const servers = await this.#listServers(record.zone).catch(() => []);
    const answers = await Promise.all(
      servers.map((server) => hasRecord(server, record).catch(() => undefined)),
    );
    return answers.includes(false) && !answers.includes(true);
  }

  /**
   * Whether a record that is being served hides the host. It makes its parent name exist, and most servers then stop
   * applying a wildcard record to that name (RFC 4592). A failed lookup counts as no.
   */
  async hidesHost({ name, zone }: TxtRecord, host: string): Promise<boolean> {
    const parent = parentOf(name);
    if (parent !== host.replace(/^\*\./, "") || parent === zone) return false;
    const { below, own, sibling } = await this.#probe(parent, zone);
    return sibling && !own && !below;
  }

  /** Whether the host's record would be the first below a name that only a wildcard record answers for. */
  async mayHideHost(host: string): Promise<boolean> {
    const { name, zone } = await this.locate(host);
    if (parentOf(name) !== host || host === zone) return false;
    // The wildcard covers the names below the host only while the host does not exist.
    const { below, own, sibling } = await this.#probe(host, zone);
    return sibling && own && below;
  }

  /** Asks whether a name, an unknown name below it, and an unknown sibling have an address. */
  async #probe(name: string, zone: string): Promise<Record<"own" | "below" | "sibling", boolean>> {
    try {
      const servers = await this.#listServers(zone);
      const resolves = async (it: string): Promise<boolean> => {
        // The alias comes first, because a server may fail to follow it.
        for (const query of [alias(it), ...addressQueries(it)]) {
          const answer = await Promise.any(servers.map((server) => ask([server], query)));
          if (answer !== "absent" && answer.length > 0) return true;
        }
        return false;
      };
      const [own, below, sibling] = await Promise.all([
        resolves(name),
        resolves(`${probe}.${name}`),
        resolves(`${probe}.${parentOf(name)}`),
      ]);
      return { own, below, sibling };
    } catch {
      return { own: false, below: false, sibling: false };
    }
  }

  async #findZone(start: string): Promise<string> {
    for (let name = start; name !== ""; name = parentOf(name))
      if (await this.#isZone(name)) return name;
    throw failed(`no zone contains ${start}`);
  }

  /** For an alias, a resolver returns the NS records of its target. */
  async #isZone(name: string): Promise<boolean> {
    if ((await this.#list(alias(name))).length > 0) return false;
    return (await this.#list((it) => it.resolveNs(name))).length > 0;
  }

  async #listServers(zone: string): Promise<readonly string[]> {
    const names = (await this.#list((it) => it.resolveNs(zone))).slice(0, nameServersMax);
    const found = await Promise.all(names.map((name) => this.#listAddresses(name)));
    return [...new Set(found.flat())].sort().map((host) => formatHostPort({ host, port: 53 }));
  }

  /** A name server without an address counts as unreachable. */
  async #listAddresses(name: string): Promise<readonly string[]> {
    const queries = addressQueries(name);
    const found = await Promise.all(queries.map((query) => this.#list(query).catch(() => [])));
    return found.flatMap((addresses) => addresses.slice(0, nameServersMax));
  }

  async #list(query: Query): Promise<readonly string[]> {
    const answer = await this.#resolve(query);
    return answer === "absent" ? [] : answer;
  }

  #resolve(query: Query): Promise<Answer> {
    const servers = this.#resolvers
      .flatMap((text) => parseDnsServer(text) ?? [])
      .map(({ address, port }) => formatHostPort({ host: address, port }));
    return ask(servers, query).catch((error: unknown) => {
      throw failed(messageOf(error));
    });
  }
}

/** Each query has its own resolver, which would otherwise cache the answers. */
async function ask(servers: readonly string[], query: Query): Promise<Answer> {
  const resolver = new Resolver(queryLimits);
  if (servers.length > 0) resolver.setServers(servers);
  try {
    return await query(resolver);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOTFOUND") return "absent";
    if (code === "ENODATA") return [];
    throw error;
  }
}

async function hasRecord(server: string, { name, value }: TxtRecord): Promise<boolean> {
  const text: Query = async (it) => (await it.resolveTxt(name)).map((parts) => parts.join(""));
  const answer = await ask([server], text).catch(async (error: NodeJS.ErrnoException) => {
    // Without the record, a wildcard CNAME may answer, and the server may fail to follow it.
    const target = error.code === "ESERVFAIL" ? await ask([server], alias(name)) : [];
    if (target.length === 0) throw error;
    return "absent" as const;
  });
  return answer !== "absent" && answer.includes(value);
}

function alias(name: string): Query {
  return (resolver) => resolver.resolveCname(name);
}

function addressQueries(name: string): readonly Query[] {
  return [(resolver) => resolver.resolve4(name), (resolver) => resolver.resolve6(name)];
}

function parentOf(name: string): string {
  return name.replace(/^[^.]*\.?/, "");
}

function failed(detail: string): AcmeError {
  return new AcmeError({ type: "dnsLookup", detail });
}
