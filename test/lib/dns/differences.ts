// The intended differences between the DNS of swarmd and Docker's. Each entry computes the expected answer, so the test also
// detects a difference that no longer occurs.
// A tidy test checks that docs/reference/differences-from-docker.md has the same list.
import { type Response, resolvers } from "./clients.ts";
import type { Cell } from "./compare.ts";
import { type Workload, workloads } from "./workloads.ts";

export interface Difference {
  readonly what: string;
  readonly why: string;
  /** The first major engine version that no longer has this difference. */
  readonly untilEngine?: number;
  /** Returns our expected response, or undefined if the difference does not apply. Must not read `ours`. */
  readonly answer: (cell: Omit<Cell, "ours">) => Response | undefined;
}

type Asked = Parameters<Difference["answer"]>[0];

const containerForms = ["TASK", "ID", "HOSTNAME"];

/** The first entry that applies to a cell wins. */
export const differences: readonly Difference[] = [
  {
    what: "A service without a healthy task resolves to its virtual IP, and `tasks.SERVICE` returns an empty answer",
    why: "Programs that resolve a name only at startup, such as nginx, can start before the service is healthy. A shared alias resolves only to the services with a healthy task, if there are any.",
    answer: (cell) => {
      const service = cell.target === "standby" ? "idle" : cell.target;
      if (!["idle", "starting"].includes(service) || !isVisible(cell, "front")) return undefined;
      return found(cell, cell.form.startsWith("tasks.") ? [] : [`vip:${service}/front`]);
    },
  },
  {
    what: "`SERVICE.SLOT`, such as `db.2`, resolves to that task",
    why: "A replica keeps this name when its task is replaced.",
    answer: (cell) => (cell.form === "SERVICE.SLOT" ? findContainer(cell) : undefined),
  },
  {
    what: "A task's name and hostname resolve for as long as it runs, even if it is not healthy",
    why: "Members of a cluster must find each other to become healthy. On other nodes, the container ID resolves only once the task is healthy.",
    answer: (cell) => {
      const isStarting = cell.target.startsWith("starting@");
      if (!isStarting && !cell.target.startsWith("ailing@two")) return undefined;
      const isRemote = cell.asker.split("@")[1] !== cell.target.split("@")[1];
      return isStarting && cell.form === "ID" && isRemote ? undefined : findContainerOrName(cell);
    },
  },
  {
    what: "A service name takes precedence over an identical hostname",
    why: "Docker returns both addresses, so some connections bypass load balancing.",
    answer: (cell) => {
      const isNamed = ["SERVICE blue", "HOSTNAME blue@one"].includes(`${cell.form} ${cell.target}`);
      return isNamed && isVisible(cell, "front") ? found(cell, ["vip:blue/front"]) : undefined;
    },
  },
  {
    what: "If services in several stacks have the same name, the client's own stack takes precedence",
    why: "Docker returns all of them on a shared network, so `db` can resolve to another stack's database.",
    answer: (cell) => {
      if (cell.target !== "api" || cell.asker !== "zeta_client@one") return undefined;
      const records = cell.docker.records.filter((record) => record.includes("zeta_api"));
      return { ...cell.docker, records };
    },
  },
  {
    what: "A reverse lookup of a virtual IP returns the service's name",
    why: "Tools such as `netstat` and `tcpdump` can show which service a connection goes to.",
    answer: (cell) => {
      const [service = "", network = ""] = cell.target.split("/");
      return cell.form === "VIP" && isVisible(cell, network) ? found(cell, [service]) : undefined;
    },
  },
  {
    what: "Published ports have SRV records",
    why: "A client can discover the tasks and their port in one query.",
    answer: (cell) =>
      cell.type === "SRV" && isVisible(cell, "front")
        ? found(cell, ["web.1:80", "web.2:80"])
        : undefined,
  },
  {
    what: "The TTL is 1 second instead of 600",
    why: "A client that caches addresses stops using a task soon after the task is gone.",
    answer: (cell) =>
      cell.client === "ttl" && cell.target === "www" && isVisible(cell, "front")
        ? found(cell, ["1"])
        : undefined,
  },
  {
    what: "The network in `NAME.NETWORK` is case-insensitive",
    why: "This is consistent with the rest of the name.",
    answer: (cell) =>
      cell.target === "web.FRONT" && isVisible(cell, "front")
        ? found(cell, ["vip:web/front"])
        : undefined,
  },
  {
    what: "Queries for other record types of a swarm name, such as TXT, return an empty answer",
    why: "Docker forwards these queries, and an upstream NXDOMAIN makes caches treat the whole name as missing.",
    answer: (cell) =>
      cell.type === "TXT" && cell.target === "www" && isVisible(cell, "front")
        ? found(cell, [])
        : undefined,
  },
  {
    what: "A task with only internal networks and no `--dns` gets NXDOMAIN for external names",
    why: "Docker returns SERVFAIL, which clients retry. Older engines forward the query to a resolver on the host's loopback interface.",
    answer: ({ asker, client, docker }) => {
      if (asker !== "internal-only@one") return undefined;
      if (docker.records.some((record) => record.endsWith("backend"))) return undefined;
      return {
        status: resolvers.some((one) => one === client) ? "not-found" : "NXDOMAIN",
        records: [],
      };
    },
  },
  {
    what: "A UDP response holds more addresses than with Docker 23 and older",
    why: "Names are compressed, as in newer engines. Clients that never retry over TCP see only these addresses.",
    untilEngine: 24,
    answer: (cell) => {
      if (cell.target !== "tasks.CROWD" || cell.type === "AAAA" || !isVisible(cell, "front"))
        return undefined;
      if (cell.client === "udp") return { status: "truncated", records: ["some"] };
      if (cell.client === "edns") return found(cell, ["all"]);
      return ["musl", "busybox-nslookup"].includes(cell.client) ? found(cell, ["some"]) : undefined;
    },
  },
];

export function listDifferences(engineMajor: number): readonly Difference[] {
  return differences.filter(
    ({ untilEngine = Number.POSITIVE_INFINITY }) => engineMajor < untilEngine,
  );
}

/** Returns our expected response for a cell and the difference, if any, that accounts for it. */
export function expectedIn(
  cell: Cell,
  listed: readonly Difference[],
): { readonly response: Response; readonly difference?: Difference } {
  for (const difference of listed) {
    const response = difference.answer(cell);
    if (response !== undefined) return { response, difference };
  }
  return { response: cell.docker };
}

/** The response for an existing name. The networks have no IPv6, and resolvers report an empty answer as not found. */
function found({ type }: Asked, records: readonly string[]): Response {
  if (type === "AAAA") return { status: "ok", records: [] };
  return { status: type === "host" && records.length === 0 ? "not-found" : "ok", records };
}

function findContainerOrName(cell: Asked): Response | undefined {
  if (containerForms.includes(cell.form)) return findContainer(cell);
  const [container, network = ""] = cell.target.split("/");
  const isKnown = cell.form === "ADDRESS" && isVisible(cell, network);
  return isKnown ? found(cell, [`<${container}>.${network}`]) : undefined;
}

/** Resolves on the first network that the client and target share. Networks are ordered by name, internal ones last. */
function findContainer(cell: Asked): Response | undefined {
  const shared = workloadOf(cell.target).networks.filter((network) => isVisible(cell, network));
  const network = shared.toSorted().find((name) => name !== "backend") ?? shared[0];
  return network === undefined ? undefined : found(cell, [`${cell.target}/${network}`]);
}

function isVisible({ asker, network: qualifier }: Asked, network: string): boolean {
  return (qualifier ?? network) === network && workloadOf(asker).networks.includes(network);
}

function workloadOf(container: string): Pick<Workload, "networks"> {
  return workloads.find(({ name }) => container.startsWith(`${name}@`)) ?? { networks: ["front"] };
}
