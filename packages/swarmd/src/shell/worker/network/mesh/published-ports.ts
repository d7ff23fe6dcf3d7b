// The host side of published ports. swarmd listens on each port to reserve it and to serve IPv6 clients. A port that
// another program uses is left to that program. Otherwise a service that publishes port 22 would lock out the
// administrator.
import { type NetworkProblem, portLimitProblem, type TakenPorts } from "@swarmkit/spec/overlay";
import { isEqual } from "../../../../core/lib/equal.ts";
import type { MeshPort } from "../../../../core/network/mesh.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import type { ProblemReports } from "../problem-reports.ts";
import { findPortUsers } from "./port-users.ts";
import { TcpRelay } from "./tcp-relay.ts";
import { readIpv6Addresses, UdpPort } from "./udp-port.ts";
import { UdpRelay } from "./udp-relay.ts";

/** Small, because an update that replaces all ports holds the old and the new ones for a moment. */
const descriptorShare = 1 / 4;

interface PortBudget {
  /** The ports that do not fit. */
  readonly excess: ReadonlySet<MeshPort>;
  readonly problem: NetworkProblem | undefined;
}

export interface PublishedPortsOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when `taken` changes. */
  readonly changed: () => void;
  /** Returns the open file limit. */
  readonly descriptorsMax: () => number;
  readonly problems: ProblemReports;
}

/** A port that swarmd has bound. */
interface HeldPort {
  close(): void;
  /** Updates the addresses to listen on, for ports that bind each address separately. */
  follow?(addresses: readonly string[]): Promise<void>;
}

export class PublishedPorts {
  readonly #options: PublishedPortsOptions;
  readonly #tcp: TcpRelay;
  readonly #udp: UdpRelay;
  readonly #held = new Map<string, HeldPort>();
  /** Ports beyond the open file limit that were free when they were published. The kernel still forwards IPv4. */
  #unreserved: ReadonlySet<string> = new Set();
  #limitProblem: NetworkProblem | undefined;
  #taken: TakenPorts = new Map();
  #isInvalidated = false;
  #isClosed = false;

  constructor(options: PublishedPortsOptions) {
    this.#options = options;
    this.#tcp = new TcpRelay(options.log);
    this.#udp = new UdpRelay(options.clock);
  }

  /** The ports that are in use by other programs on this host. */
  get taken(): TakenPorts {
    return this.#taken;
  }

  /** Binds the ports that are free, and returns those that may be forwarded into the routing mesh. */
  async claim(ports: readonly MeshPort[]): Promise<readonly MeshPort[]> {
    const addresses = readIpv6Addresses();
    const refused = new Set<string>();
    const { excess, problem } = budgetPorts(ports, {
      descriptorsMax: this.#options.descriptorsMax(),
      ipv6AddressCount: addresses.length,
    });
    this.#noteLimit(problem);
    // Handle the excess ports first, which frees descriptors for the others.
    for (const port of new Set([...excess, ...ports])) {
      const name = nameOf(port);
      if (excess.has(port) && this.#unreserved.has(name)) continue;
      if (!(await this.#hold(port, addresses))) refused.add(name);
      if (excess.has(port)) this.#release(name);
    }
    this.#unreserved = new Set([...excess].map(nameOf).filter((name) => !refused.has(name)));
    this.#note(await this.#findUsers(refused));
    return ports.filter((port) => !this.#taken.has(nameOf(port)));
  }

  /** Makes the next `claim` look up again which programs use the ports. */
  invalidate(): void {
    this.#isInvalidated = true;
  }

  /** Releases all other ports. Established connections stay open. */
  keepOnly(ports: readonly MeshPort[]): void {
    const kept = new Set(ports.map(nameOf));
    for (const name of this.#held.keys()) {
      if (!kept.has(name)) this.#release(name);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.keepOnly([]);
    this.#tcp.close();
    this.#udp.close();
  }

  #release(name: string): void {
    this.#held.get(name)?.close();
    this.#held.delete(name);
  }

  #noteLimit(problem: NetworkProblem | undefined): void {
    if (isEqual(problem, this.#limitProblem)) return;
    this.#limitProblem = problem;
    const { log, problems } = this.#options;
    if (problem === undefined) {
      problems.clear(portLimitProblem);
    } else {
      log.warn(`${problem.why}; ${problem.remedy}`);
      problems.set(portLimitProblem, problem);
    }
  }

  /** Returns false if another program uses the port. */
  async #hold(port: MeshPort, addresses: readonly string[]): Promise<boolean> {
    const name = nameOf(port);
    const { protocol, published } = port;
    // Node has no SCTP sockets.
    if (protocol === "sctp") return true;
    const known = this.#held.get(name);
    if (known !== undefined) {
      await known.follow?.(addresses);
      return true;
    }
    try {
      const isTcp = protocol === "tcp";
      const held = isTcp
        ? await this.#tcp.listen(published)
        : await UdpPort.open(published, addresses, this.#udp);
      if (this.#isClosed) held.close();
      else this.#held.set(name, held);
      return true;
    } catch (error) {
      const { code, message: reason } = error as NodeJS.ErrnoException;
      if (code === "EADDRINUSE") return false;
      // IPv4 clients can still be served.
      this.#options.log.warn("a published port is unreachable for IPv6 clients", {
        port: name,
        reason,
      });
      return true;
    }
  }

  /** Caches the result, because the lookup is slow and delays routing mesh updates. */
  async #findUsers(refused: ReadonlySet<string>): Promise<TakenPorts> {
    const isNew = [...refused].some((port) => !this.#taken.has(port));
    if (!isNew && !this.#isInvalidated) {
      return new Map([...this.#taken].filter(([port]) => refused.has(port)));
    }
    this.#isInvalidated = false;
    return await findPortUsers(refused);
  }

  #note(taken: TakenPorts): void {
    if (isEqual([...taken].sort(), [...this.#taken].sort())) return;
    for (const [port, program] of taken) {
      if (this.#taken.has(port)) continue;
      const what =
        "a published port is in use by another program, so this node does not route it to the service";
      this.#options.log.warn(what, { port, program });
    }
    this.#taken = taken;
    this.#options.changed();
  }
}

/** Formats a port as a key of `TakenPorts`. */
function nameOf({ protocol, published }: MeshPort): string {
  return `${published}/${protocol}`;
}

/**
 * Limits the number of published ports that swarmd listens on. Otherwise they could exhaust its file descriptors, and
 * it could neither configure networks nor write its log. TCP ports come first, then low ports: a large range of UDP
 * ports leaves room for ordinary services.
 */
function budgetPorts(
  ports: readonly MeshPort[],
  host: { readonly descriptorsMax: number; readonly ipv6AddressCount: number },
): PortBudget {
  const costs = { sctp: 0, tcp: 1, udp: 1 + host.ipv6AddressCount };
  const ordered = ports.toSorted(
    (left, right) =>
      costs[left.protocol] - costs[right.protocol] || left.published - right.published,
  );
  const excess = new Set<MeshPort>();
  let needed = 0;
  for (const port of ordered) {
    needed += costs[port.protocol];
    if (needed > host.descriptorsMax * descriptorShare) excess.add(port);
  }
  const [first] = excess;
  const problem = first && {
    why: `swarmd's limit of ${host.descriptorsMax} open files is too low for ${ports.length} published ports: ${excess.size} of them, starting at ${first.published}/${first.protocol}, work over IPv4 only and are not reserved on the host`,
    remedy: `raise the limit to at least ${needed / descriptorShare} (LimitNOFILE in systemd, or 'ulimit -Hn') and restart swarmd, or publish fewer ports`,
    affectsPaths: false,
  };
  return { excess, problem };
}
