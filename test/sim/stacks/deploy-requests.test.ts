// How many requests a deployment makes, and that sharing them changes neither what it sees nor what it does.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { loadFirstSnapshot } from "../../../packages/swarmctl/src/stack/first-snapshot.ts";
import { jointCreationsMax } from "../../../packages/swarmctl/src/stack/plan/joint-creations.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { changesPerTransactionMax } from "../../../packages/swarmd/src/core/store/limits.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import type { Command } from "./deploy-world.ts";
import { callAs } from "./user-calls.ts";
import { Swarm } from "./user-swarm.ts";

const deploy = "stack deploy --detach --resolve-image never";

function toFiles(count: number, own: (index: number) => object = () => ({}), more = {}) {
  const services = Array.from({ length: count }, (_, index) => [
    `web${index}`,
    { image: `app${index}`, networks: ["back"], deploy: { replicas: 1 }, ...own(index) },
  ]);
  const project = { services: Object.fromEntries(services), networks: { back: {} }, ...more };
  return { "compose.yaml": JSON.stringify(project), data: "text" };
}

const withData = toFiles(1, () => ({ secrets: ["key"], configs: ["site"], volumes: ["db:/db"] }), {
  secrets: { key: { file: "data" } },
  configs: { site: { file: "data" } },
  volumes: { db: {} },
});

/** Its nodes have engines, which a deployment asks about containers outside the swarm. */
class EngineSwarm extends Swarm {
  requests: string[] = [];

  constructor() {
    super();
    this.swarm.write((tx) => {
      for (const node of tx.find("node", { by: "all" })) {
        const engine = { ...node.description?.engine, engineVersion: "28.0.0" };
        tx.update("node", { ...node, description: { ...node.description, engine } });
      }
      return succeed(undefined);
    });
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    const callEngine = () => {
      this.requests.push("CallEngine");
      return { body: [] };
    };
    return { ...handlers, callEngine };
  }
}

/** A swarm's first deployment also registers the kind of the history's records. */
async function start(defaults: string): Promise<EngineSwarm> {
  const swarm = new EngineSwarm();
  await swarm.ctl(`cluster update --defaults ${defaults}`);
  await swarm.ctl(`${deploy} bank`, withData);
  return swarm;
}

async function trace(swarm: EngineSwarm, command: Command): Promise<readonly string[]> {
  const requests: string[] = [];
  swarm.requests = requests;
  const result = await swarm.run({ ...command, observe: (name) => requests.push(name) });
  expect(result.exitCode, result.stderr).toBe(0);
  return requests;
}

test.each([
  ["docker", [], []],
  ["safe", ["CheckVariables"], ["SaveProjectFiles"]],
])(
  "with %s defaults, a new stack needs the same few requests for 1 or 20 services",
  async (defaults, check, save) => {
    const swarm = await start(defaults);
    const expected = [
      "GetStackState",
      // The containers and networks of both nodes, without waiting for the dry run.
      ...["CallEngine", "CallEngine", "CallEngine", "CallEngine", "CheckChanges", ...check],
      // The lease and the revision.
      ...["ApplyChanges", "GetStackState", "CreateResource", ...save],
      // The review under the lease, and the objects.
      ...["CheckChanges", "ApplyChanges"],
      // The empty plan, the revision's outcome, and the end of the lease.
      ...["GetStackState", "UpdateResource", "ApplyChanges"],
    ];
    const six = toFiles(1, () => ({ deploy: { replicas: 6 } }));
    expect(await trace(swarm, { line: `${deploy} one`, files: six })).toEqual(expected);
    expect(await trace(swarm, { line: `${deploy} many`, files: toFiles(20) })).toEqual(expected);
  },
);

test("a large stack is created in as few transactions as the limits allow", async () => {
  const swarm = await start("safe");
  const sizes: number[] = [];
  swarm.onCommit = ({ events }) => {
    if (events.some((it) => it.table === "service" && it.kind === "create"))
      sizes.push(events.length);
  };
  const count = 3 * jointCreationsMax - 1;
  const requests = await trace(swarm, { line: `${deploy} shop`, files: toFiles(count) });
  expect(swarm.names("service")).toHaveLength(count + 1);
  expect(sizes).toHaveLength(3);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(changesPerTransactionMax);
  // Each further transaction is planned and checked again.
  expect(requests).toHaveLength(16 + 2 * 3);
});

test.each([undefined, aUser({ stacks: ["shop"] })])(
  "a killed deployment leaves all of a new stack or nothing (%#)",
  async (user) => {
    const outcomes = new Set<string>();
    for (let [limit, isKilled] = [1, true]; isKilled; limit += 1) {
      const swarm = new Swarm();
      const command = { line: `${deploy} shop`, files: withData, ...(user && { user }) };
      const result = await swarm.run({ ...command, isKilled: (_, count) => count === limit });
      isKilled = result.exitCode === undefined;
      const networks = swarm.view.find("network", { by: "name-prefix", prefix: "shop_" });
      const names = (["service", "secret", "config"] as const).map((table) => swarm.names(table));
      outcomes.add([networks, ...names].map(({ length }) => length).join());
    }
    expect([...outcomes]).toEqual(["0,0,0,0", "1,1,1,1"]);
  },
);

test("a network with fixed addresses still gets the first one as its gateway", async () => {
  const swarm = new Swarm();
  const networks = { back: { ipam: { config: [{ subnet: "10.9.0.0/24" }] } } };
  const fixed = () => ({ networks: { back: { ipv4_address: "10.9.0.200" } } });
  await swarm.ctl(`${deploy} shop`, toFiles(1, fixed, { networks }));
  const [network] = swarm.view.find("network", { by: "name", name: "shop_back" });
  expect(network?.ipam?.configs[0]?.gateway).toBe("10.9.0.1");
});

test("a port that an earlier service was assigned is refused, not left pending", async () => {
  const files = toFiles(2, (index) => ({ ports: [index === 0 ? "80" : "30000:80"] }));
  expect(await new Swarm().ctl(`${deploy} shop`, files, 5)).toContain("already in use");
});

test("each role's snapshot has exactly what the separate requests return to it", async () => {
  const swarm = await start("safe");
  await swarm.ctl(`${deploy} shop`, withData);
  await swarm.ctl("network create --label com.docker.stack.namespace=shop shop_own");
  await swarm.ctl("stack env set -p shop TOKEN=hidden");
  const users = [
    aUser({ role: "admin" }),
    aUser({ role: "viewer" }),
    aUser({ stacks: ["shop"] }),
    aUser({ stacks: ["bank"] }),
  ];
  const seen = new Set<string>();
  for (const user of users) {
    const load = async (lacking: string) => {
      const call = (name, request) =>
        name === lacking
          ? Promise.reject(new RpcError("UNIMPLEMENTED", name))
          : callAs(swarm.swarm, user, name, request);
      const { records, ...parts } = await loadFirstSnapshot({ client: { call } }, "shop");
      return { parts, records: records.find("resource", { by: "all" }) };
    };
    const [together, apart] = [await load(""), await load("GetStackState")];
    expect(together.parts).toEqual(apart.parts);
    expect(together.records).toEqual(expect.arrayContaining(apart.records));
    seen.add(JSON.stringify(together));
  }
  expect(seen.size).toBe(users.length);
});

test("joint creations print and create the same as one request for each", async () => {
  const condition = fc.constantFrom("service_started", "service_completed_successfully", undefined);
  const service = fc.record({ condition, hasSecret: fc.boolean(), exists: fc.boolean() });
  const property = fc.asyncProperty(
    fc.array(service, { minLength: 1, maxLength: 4 }),
    fc.boolean(),
    async (services, isDetached) => {
      const toProject = (version: number) => {
        const own = services.flatMap(({ condition, exists, hasSecret }, index) => {
          const isJob = services[index + 1]?.condition === "service_completed_successfully";
          const parts = {
            image: `app:${version}`,
            networks: [`net${version}`],
            restart: isJob ? "no" : "always",
            secrets: hasSecret ? ["key"] : [],
            depends_on:
              version > 1 && index > 0 && condition ? { [`s${index - 1}`]: { condition } } : {},
          };
          return version > 1 || (exists && !isJob) ? [[`s${index}`, parts]] : [];
        });
        const project = {
          services: { ...Object.fromEntries(own), other: { image: "app" } },
          networks: { [`net${version}`]: {} },
          secrets: { key: { file: "data" } },
        };
        return { "compose.yaml": JSON.stringify(project), data: `text ${version}` };
      };
      const run = async (lacksTransactions: boolean) => {
        const swarm = new Swarm();
        if (services.some(({ exists }) => exists)) await swarm.ctl(`${deploy} shop`, toProject(1));
        const line = `stack deploy shop --detach=${isDetached}`;
        const { exitCode, stdout, writes } = await swarm.run({
          line,
          files: toProject(2),
          lacksTransactions,
        });
        expect(exitCode).toBe(0);
        const changes = writes.filter((name) => !/Resource|Extension/.test(name));
        return { changes, stdout: stdout.replaceAll(/\b\w{25}\b/g, "ID") };
      };
      expect(await run(false)).toEqual(await run(true));
    },
  );
  await fc.assert(property, { numRuns: 12 });
});

test("only a deployment that waits between two of its writes announces the later services", async () => {
  const swarm = await start("docker");
  const countAnnouncements = async (flags: string, versions: readonly number[]) => {
    const files = toFiles(3, (index) => ({
      image: `app${index}:${versions[index]}`,
      healthcheck: { test: ["CMD", "true"] },
      ...(index > 0 && { depends_on: { [`web${index - 1}`]: { condition: "service_healthy" } } }),
    }));
    const requests = await trace(swarm, {
      line: `stack deploy --resolve-image never ${flags}shop`,
      files,
    });
    return requests.filter((name) => name === "AnnounceChanges").length;
  };
  expect(await countAnnouncements("", [1, 1, 1])).toBe(1);
  expect(await countAnnouncements("", [1, 1, 2])).toBe(0);
  expect(await countAnnouncements("--dry-run ", [3, 3, 3])).toBe(0);
  expect(await countAnnouncements("--detach ", [3, 3, 3])).toBe(0);
});

test("data that appears between the review and the lease is not dropped without consent", async () => {
  const swarm = await start("safe");
  const placement = { constraints: ["node.labels.disk==ssd"] };
  const toVersion = (volumes: readonly string[]) =>
    toFiles(1, () => ({ volumes, deploy: { placement } }), { volumes: { db: {} } });
  await swarm.ctl(`${deploy} shop`, toVersion(["db:/db"]));
  const requests: string[] = [];
  const { exitCode, stderr } = await swarm.run({
    line: `${deploy} shop`,
    files: toVersion([]),
    observe: (name) => requests.push(name),
    // The replica gets its first node while the user reads a question, or an image is pushed.
    async meanwhile() {
      if (requests.at(-1) !== "CheckVariables") return;
      await swarm.ctl("node update --label-add disk=ssd node-1");
      swarm.advance(10_000);
    },
  });
  expect([exitCode, stderr]).toEqual([5, expect.stringContaining("--accept-risk drop:shop_web0")]);
  expect(swarm.tasksOf("shop_web0")[0]?.spec.container?.mounts).toHaveLength(1);
});
