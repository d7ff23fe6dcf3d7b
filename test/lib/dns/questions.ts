// Generates the names that each querying container looks up, and the DNS clients to use for each name.
import { type Lookup, resolvers } from "./clients.ts";
import type { Container, Inventory } from "./inventory.ts";
import { crowdAlias, type Workload, workloads } from "./workloads.ts";

export interface Question extends Lookup {
  /** The kind of name, such as `tasks.SERVICE`. */
  readonly form: string;
  /** The owner of the name: a workload, `WORKLOAD@HOST`, an alias, or the name itself. */
  readonly target: string;
  /** Set if the name ends in `.NETWORK`. */
  readonly network?: string;
}

type Name = Omit<Question, keyof Method>;
type Method = Pick<Lookup, "client" | "type">;

const udp: readonly Method[] = [{ client: "udp", type: "A" }];
const everyClient: readonly Method[] = [
  ...udp,
  { client: "udp", type: "AAAA" },
  { client: "tcp", type: "A" },
  ...resolvers.map((client): Method => ({ client, type: "host" })),
];

/** `replaced` is the previous container of the restarted task. */
export function listQuestions(inventory: Inventory, replaced: Container): readonly Question[] {
  const large = [
    { form: "large", target: "tasks.CROWD", name: `tasks.${crowdAlias}` },
    { form: "large", target: "large.example.test", name: "large.example.test" },
  ];
  const external = ["server.example.test", "missing.example.test", "intranet", "wiki", "missing"];
  const gone = [
    { form: "former TASK", target: replaced.symbol, name: replaced.name },
    { form: "former ID", target: replaced.symbol, name: replaced.id },
  ];
  return [
    ...workloads.flatMap((workload) => askAbout(workload, inventory)),
    ...combine(literal("external", external), everyClient),
    ...combine(large, [...everyClient, { client: "edns", type: "A" }]),
    ...combine(gone, udp),
    ...combine(
      literal("variant", ["WEB", "Tasks.Web", "web.FRONT", "web.private", "front", "tasks"]),
      udp,
    ),
    ...combine(literal("absolute", ["web.", "tasks.web."]), everyClient.slice(-resolvers.length)),
    ...combine(literal("other type", ["www", "server.example.test"]), [
      { client: "udp", type: "MX" },
      { client: "udp", type: "TXT" },
      { client: "ttl", type: "A" },
    ]),
    ...combine(literal("SRV", ["_80._tcp.web"]), [{ client: "udp", type: "SRV" }]),
    ...combine(literal("external", ["203.0.113.1"]), [{ client: "udp", type: "PTR" }]),
  ];
}

/** The lookups that a container makes as soon as its process starts. */
export const firstQuestions: readonly Question[] = combine(
  literal("first", ["web", "tasks.web", "www", "server.example.test"]),
  everyClient,
);

function askAbout(workload: Workload, { containers, virtualIps }: Inventory): readonly Question[] {
  if (workload.asked === undefined) return [];
  const own = containers.filter((container) => container.workload === workload.name);
  const names = [
    ...listServiceNames(workload),
    ...own.flatMap((one) => listContainerNames(workload, one)),
  ];
  const addresses = [
    ...toAddresses("VIP", workload.name, virtualIps.get(workload.name)),
    ...own.flatMap(({ symbol, addresses }) => toAddresses("ADDRESS", symbol, addresses)),
  ];
  const isThorough = workload.asked === "all";
  const reverse = (["udp", ...(isThorough ? resolvers : [])] as const).map(
    (client): Method => ({ client, type: "PTR" }),
  );
  return [...combine(names, isThorough ? everyClient : udp), ...combine(addresses, reverse)];
}

function listServiceNames({ name, kind, aliases = [], networks }: Workload): readonly Name[] {
  const forms = (form: string, target: string): readonly Name[] => [
    { form, target, name: target },
    { form: `tasks.${form}`, target, name: `tasks.${target}` },
    ...networks.flatMap((network) => [
      { form, target, network, name: `${target}.${network}` },
      { form: `tasks.${form}`, target, network, name: `tasks.${target}.${network}` },
    ]),
  ];
  const shortNames = kind === "stack" ? [name.replace(/^.*_/, "")] : [];
  return [
    ...(kind === "standalone" ? [] : forms("SERVICE", name)),
    ...[...aliases, ...shortNames].flatMap((alias) => forms("ALIAS", alias)),
  ];
}

function listContainerNames(
  { kind, networks: [network = ""] }: Workload,
  container: Container,
): readonly Name[] {
  const { symbol: target, name, id, hostname } = container;
  const hasSlot = kind !== "global" && kind !== "standalone";
  const names = {
    TASK: name,
    ID: id,
    ...(hostname !== id && { HOSTNAME: hostname }),
    ...(hasSlot && { "SERVICE.SLOT": name.replace(/\.\w+$/, "") }),
  };
  return Object.entries(names).flatMap(([form, text]) => [
    { form, target, name: text },
    { form, target, network, name: `${text}.${network}` },
  ]);
}

function toAddresses(
  form: string,
  owner: string,
  addresses: ReadonlyMap<string, string> = new Map(),
): readonly Name[] {
  return [...addresses].map(([network, name]) => ({ form, target: `${owner}/${network}`, name }));
}

function literal(form: string, names: readonly string[]): readonly Name[] {
  return names.map((name) => ({ form, target: name, name }));
}

function combine(names: readonly Name[], methods: readonly Method[]): readonly Question[] {
  return names.flatMap((name) => methods.map((method) => ({ ...name, ...method })));
}
