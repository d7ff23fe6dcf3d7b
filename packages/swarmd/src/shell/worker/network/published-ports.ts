// This host's side of ports that services publish on every node. Each is listened on, so that nobody else takes it, and
// callers by IPv6 are heard. One that somebody else has is left to him: else a service that publishes 22 would lock out
// whoever runs the host.
import { type NetworkProblem, portLimitProblem, type TakenPorts } from "@swarmkit/spec/overlay";
import { isEqual } from "../../../core/lib/equal.ts";
import type { MeshPort } from "../../../core/network/mesh.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { budgetPorts } from "./port-budget.ts";
import { findPortUsers } from "./port-users.ts";
import type { ProblemReports } from "./problem-reports.ts";
import { TcpRelay } from "./tcp-relay.ts";
import { readIpv6Addresses, UdpPort } from "./udp-port.ts";
import { UdpRelay } from "./udp-relay.ts";

export interface PublishedPortsOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** `taken` is another. */
  readonly changed: () => void;
  /** The limit of open files. */
  readonly descriptorsMax: () => number;
  readonly problems: ProblemReports;
}

/** A port that this node has. */
interface HeldPort {
  close(): void;
  /** Listens on these addresses and no others, where it matters. */
  follow?(addresses: readonly string[]): Promise<void>;
}

export class PublishedPorts {
  readonly #options: PublishedPortsOptions;
  readonly #tcp: TcpRelay;
  readonly #udp: UdpRelay;
  readonly #held = new Map<string, HeldPort>();
  /** Ports past the limit of open files that were free when they were published. The kernel still forwards IPv4. */
  #unreserved: ReadonlySet<string> = new Set();
  #limitProblem: NetworkProblem | undefined;
  #taken: TakenPorts = new Map();
  #isDoubted = false;
  #isClosed = false;

  constructor(options: PublishedPortsOptions) {
    this.#options = options;
    this.#tcp = new TcpRelay(options.log);
    this.#udp = new UdpRelay(options.clock);
  }

  /** Those that something else of this host has. */
  get taken(): TakenPorts {
    return this.#taken;
  }

  /** Takes these ports as far as they are free, and gives those that may lead into the mesh. */
  async claim(ports: readonly MeshPort[]): Promise<readonly MeshPort[]> {
    const addresses = readIpv6Addresses();
    const refused = new Set<string>();
    const { excess, problem } = budgetPorts(ports, {
      descriptorsMax: this.#options.descriptorsMax(),
      ipv6AddressCount: addresses.length,
    });
    this.#noteLimit(problem);
    // The excess first, which frees descriptors for the others.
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

  /** Others may have the taken ports by now. */
  doubt(): void {
    this.#isDoubted = true;
  }

  /** Lets go of all other ports. Connections that are there go on. */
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

  /** False when somebody else has it. */
  async #hold(port: MeshPort, addresses: readonly string[]): Promise<boolean> {
    const name = nameOf(port);
    const { protocol, published } = port;
    // Node has no sockets for it.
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
      // That is no reason to keep callers by IPv4 away.
      this.#options.log.warn("callers by IPv6 do not reach a published port", {
        port: name,
        reason,
      });
      return true;
    }
  }

  /** To ask takes a while, in which callers wait for what is new in the mesh. */
  async #findUsers(refused: ReadonlySet<string>): Promise<TakenPorts> {
    const isNew = [...refused].some((port) => !this.#taken.has(port));
    if (!isNew && !this.#isDoubted) {
      return new Map([...this.#taken].filter(([port]) => refused.has(port)));
    }
    this.#isDoubted = false;
    return await findPortUsers(refused);
  }

  #note(taken: TakenPorts): void {
    if (isEqual([...taken].sort(), [...this.#taken].sort())) return;
    for (const [port, program] of taken) {
      if (this.#taken.has(port)) continue;
      const what = "a published port does not lead to its service here: something else has it";
      this.#options.log.warn(what, { port, program });
    }
    this.#taken = taken;
    this.#options.changed();
  }
}

/** As in `TakenPorts`. */
function nameOf({ protocol, published }: MeshPort): string {
  return `${published}/${protocol}`;
}
