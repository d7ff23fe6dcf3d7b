import { expect, test } from "vitest";
import {
  aCarriedNetwork,
  aCarriedService,
  aMapOf,
  aTaskPlace,
} from "../../testing/endpoint-world.ts";
import { answerQuestion } from "./answer-question.ts";
import { Names } from "./names.ts";

const caller = { taskId: "t0", serviceId: "s0", taskName: "caller.1", address: "10.0.1.4/24" };
const places = [
  aTaskPlace(caller),
  aTaskPlace({
    taskId: "t1",
    taskName: "web.1",
    address: "10.0.1.5/24",
    aliases: ["Web-1", "web", "any"],
  }),
  aTaskPlace({
    taskId: "t2",
    taskName: "web.2",
    address: "10.0.1.6/24",
    state: "DRAINING",
    aliases: ["any"],
  }),
];
const services = [
  aCarriedService({
    places: [
      {
        networkId: "x1",
        virtualAddress: "10.0.1.9/24",
        aliases: ["www", "shop.example.", "tasks.caller"],
      },
    ],
  }),
  aCarriedService({ id: "s0", name: "caller", places: [{ networkId: "x1" }] }),
];
const names = new Names(aMapOf({ networks: [aCarriedNetwork()], endpoints: places, services }));

test.each([
  ["a service is its address", "web", ["10.0.1.9"]],
  ["cases and a dot at the end do not matter", "WEB.", ["10.0.1.9"]],
  ["an alias may end with a dot", "shop.example", ["10.0.1.9"]],
  ["an alias may start like the name of a task list", "tasks.caller", ["10.0.1.9"]],
  ["an alias is the same", "www", ["10.0.1.9"]],
  ["its tasks are those that take connections", "tasks.web", ["10.0.1.5"]],
  ["a task is found by its place, also while it ends", "web.2", ["10.0.1.6"]],
  ["a service without an address of its own is its tasks", "caller", ["10.0.1.4"]],
  ["a task is found by its full name", "web.1.t1", ["10.0.1.5"]],
  ["a task is found by its hostname", "web-1", ["10.0.1.5"]],
  ["a shared hostname resolves to the healthy tasks", "any", ["10.0.1.5"]],
  ["a service may be qualified by its network", "www.back", ["10.0.1.9"]],
  ["so may its tasks", "tasks.web.back", ["10.0.1.5"]],
  ["so may the name that a reverse lookup returns", "web.1.t1.back", ["10.0.1.5"]],
  ["another network does not qualify it", "web.front", undefined],
  ["others may know other names", "example.org", undefined],
])("%s", (_, name, expected) => {
  expect(names.find(name, names.scopeOf(["10.0.1.4"]))).toEqual(expected);
});

test("a client outside a network cannot resolve its names", () => {
  expect(names.find("web", names.scopeOf(["10.0.2.4"]))).toBeUndefined();
});

test("a reverse lookup returns the owner's name", () => {
  const question = { type: "PTR", name: "5.1.0.10.in-addr.arpa" };
  expect(answerQuestion(names, question, names.scopeOf(["10.0.1.4"]))).toEqual([
    { ...question, ttl: 1, data: "web.1.t1.back" },
  ]);
});

test("a name without a record of the requested type gets an empty answer", () => {
  expect(answerQuestion(names, { type: "AAAA", name: "web" }, names.scopeOf(["10.0.1.4"]))).toEqual(
    [],
  );
});

test("with IPv6, names have A and AAAA records, and both have reverse records", () => {
  const networks = [aCarriedNetwork({ version6Subnet: "fd00:1::/64" })];
  const dual = new Names(aMapOf({ networks, endpoints: places, services }));
  const ask = (type: string, name: string) =>
    answerQuestion(dual, { type, name }, dual.scopeOf(["10.0.1.4"]));
  expect(ask("AAAA", "web")?.map(({ data }) => data)).toEqual(["fd00:1::a00:109"]);
  expect(ask("AAAA", "tasks.web")?.map(({ data }) => data)).toEqual(["fd00:1::a00:105"]);
  const digits = "fd00000100000000000000000a000105";
  const reversed = [...digits].reverse().join(".");
  expect(ask("PTR", `${reversed}.ip6.arpa`)?.map(({ data }) => data)).toEqual(["web.1.t1.back"]);
  expect(ask("PTR", `${reversed.replace("0.0.d.f", "1.0.d.f")}.ip6.arpa`)).toBeUndefined();
});

test("a service's ports resolve by name and by number", () => {
  const http = { name: "http", protocol: "TCP", targetPort: 8080, publishedPort: 80 } as const;
  const published = [aCarriedService({ ports: [http], places: [{ networkId: "x1" }] })];
  const all = new Names(
    aMapOf({ networks: [aCarriedNetwork()], endpoints: places, services: published }),
  );
  const ask = (name: string, type = "SRV") =>
    answerQuestion(all, { type, name }, all.scopeOf(["10.0.1.4"]));
  const found = [expect.objectContaining({ type: "SRV", data: { port: 8080, target: "web.1" } })];
  expect(ask("_http._tcp.web")).toEqual(found);
  expect(ask("_8080._tcp.web")).toEqual(found);
  expect(ask("_http._udp.web")).toEqual([]);
  expect(ask("_http._tcp.web", "A")).toEqual([]);
  expect(ask("_ldap._tcp.example.org")).toBeUndefined();
});

test("IPv6-only tasks query over IPv6, and get no A records", () => {
  const options = { "com.docker.network.enable_ipv4": "false" };
  const networks = [aCarriedNetwork({ version6Subnet: "fd00:1::/64", options })];
  const six = new Names(aMapOf({ networks, endpoints: places, services }));
  const ask = (type: string) =>
    answerQuestion(six, { type, name: "web" }, six.scopeOf(["fd00:1::a00:104"]))?.map(
      ({ data }) => data,
    );
  expect(ask("AAAA")).toEqual(["fd00:1::a00:109"]);
  expect(ask("A")).toEqual([]);
});

type Member = [name: string, network: string, stack: string, isHealthy: boolean];

/** The client is on all networks, and each service has the alias `db`. */
function resolveShared(name: string, clientStack: string, members: readonly Member[]) {
  const networks = [
    aCarriedNetwork({ id: "i", name: "ingress", ingress: true }),
    aCarriedNetwork({ id: "a", name: "a", internal: true }),
    aCarriedNetwork({ id: "c", name: "c" }),
    aCarriedNetwork({ id: "b", name: "b" }),
  ];
  const client = networks.map(({ id }, index) =>
    aTaskPlace({ ...caller, id, networkId: id, nodeId: "n1", address: `10.0.${index}.4/24` }),
  );
  const endpoints = members.map(([id, networkId, , isHealthy], index) =>
    aTaskPlace({
      taskId: id,
      serviceId: id,
      taskName: `${id}.1`,
      networkId,
      nodeId: "n1",
      address: `10.1.0.${index}/24`,
      state: isHealthy ? "ACTIVE" : "REACHABLE",
    }),
  );
  const shared = members.map(([id, networkId, stack]) =>
    aCarriedService({
      id,
      name: id,
      stack,
      places: [{ networkId, virtualAddress: id, aliases: ["db"] }],
    }),
  );
  const all = new Names(
    aMapOf({
      networks,
      endpoints: [...client, ...endpoints],
      services: [
        ...shared,
        aCarriedService({ id: "s0", name: "caller", stack: clientStack, places: [] }),
      ],
    }),
  );
  const scope = all.scopeOf(["10.0.0.4"]);
  return { found: all.find(name, scope), isOnIngress: all.isOnIngress(name, scope) };
}

test.each<[string, Member[], string[] | undefined]>([
  [
    "a shared alias resolves to all services",
    [
      ["blue", "b", "", true],
      ["green", "b", "", true],
    ],
    ["blue", "green"],
  ],
  [
    "a service without a healthy task is left out",
    [
      ["blue", "b", "", false],
      ["green", "c", "", true],
    ],
    ["green"],
  ],
  [
    "unless none has one",
    [
      ["blue", "b", "", false],
      ["green", "b", "", false],
    ],
    ["blue", "green"],
  ],
  [
    "networks are searched by name, internal ones last",
    [
      ["x", "a", "", true],
      ["y", "c", "", true],
      ["z", "b", "", true],
    ],
    ["z"],
  ],
  [
    "the client's stack wins, also while it is down",
    [
      ["theirs", "b", "other", true],
      ["ours", "c", "shop", false],
    ],
    ["ours"],
  ],
  ["ingress has no names", [["web", "i", "", true]], undefined],
])("%s", (_, members, expected) => {
  expect(resolveShared("db", "shop", members).found).toEqual(expected);
});

test("a local task's name on ingress is not resolved, and is kept from the engine", () => {
  const members: Member[] = [["web", "i", "", true]];
  expect(resolveShared("web.1.web", "", members)).toEqual({ found: undefined, isOnIngress: true });
  expect(resolveShared("10.1.0.0", "", members).isOnIngress).toBe(true);
  expect(resolveShared("example.org", "", members).isOnIngress).toBe(false);
});

test("the members of a cluster resolve before they are healthy, in the client's own stack", () => {
  const member = (serviceId: string, slot: number, last: number) =>
    aTaskPlace({
      taskId: `t${last}`,
      serviceId,
      taskName: `${serviceId}.${slot}`,
      address: `10.0.1.${last}/24`,
      state: "REACHABLE",
      aliases: [`${serviceId.slice(2)}-${slot}`],
    });
  const service = (id: string) =>
    aCarriedService({
      id,
      name: id,
      stack: id[0],
      isMember: true,
      places: [{ networkId: "x1", virtualAddress: "10.0.1.99/24", aliases: [id.slice(2)] }],
    });
  const own = new Names(
    aMapOf({
      networks: [aCarriedNetwork()],
      endpoints: [
        member("a_mq", 1, 11),
        member("a_mq", 2, 12),
        member("a_zoo", 1, 13),
        member("b_mq", 1, 21),
      ],
      services: ["a_mq", "a_zoo", "b_mq"].map(service),
    }),
  );
  const find = (name: string, from = "10.0.1.12") => own.find(name, own.scopeOf([from]));
  expect(find("zoo")).toEqual(["10.0.1.13"]);
  expect(find("tasks.mq")).toEqual(["10.0.1.11", "10.0.1.12"]);
  expect(find("mq")).toEqual(["10.0.1.99"]);
  expect([find("mq-1"), find("mq-1", "10.0.1.21")]).toEqual([["10.0.1.11"], ["10.0.1.21"]]);
});
