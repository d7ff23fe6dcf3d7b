// Two versions of an application, and what must hold between them. The model knows nothing of swarmctl's planner.
import { findProblems, toSwarmFacts } from "../../../packages/spec/src/problems/index.ts";
import { ownerIdOf, stackRecords } from "../../../packages/spec/src/releases/index.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { listRoutes } from "../../../packages/swarmd/src/core/routes/gateway.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import { present } from "../engine/present.ts";
import type { Command } from "./deploy-world.ts";
import { Swarm } from "./user-swarm.ts";

/** Each part may depend on those before it. A renamed part keeps its image, and `db` its volume. */
const names: Readonly<Record<string, readonly [string, string]>> = {
  db: ["pg_main", "postgres"],
  api: ["api", "backend"],
  web: ["web", "front"],
};
const restricted = "a.test/admin";
const claims = ["8080", "8081", "a.test", restricted];

/** It has no grants, so it depends on what its stack owns. */
export const deployer = {
  kind: "user",
  name: "rel",
  keyId: "key",
  expiresAt: Infinity,
  role: "deployer",
  stacks: ["shop"],
  ports: [],
  routes: [],
};

interface ModelService {
  readonly part: string;
  readonly name: string;
  readonly image: string;
  readonly isGlobal: boolean;
  readonly hasHook: boolean;
  /** The parts that it depends on. */
  readonly needs: readonly string[];
  /** Its ports and routes. */
  readonly claims: readonly string[];
}

type Version = readonly ModelService[];

export function generateVersions(seed: number): readonly Version[] {
  const prng = createPrng(seed);
  const pick = (values: readonly string[]) => values[Math.floor(prng() * values.length)];
  const parts = Object.keys(names);
  const first = claims.map(() => pick(parts));
  return [1, 2].map((number) => {
    const changes = (chance: number) => number === 2 && prng() < chance;
    const owners = first.map((owner) => (changes(0.35) ? pick(parts) : owner));
    return parts.map((part, index) => {
      const isGlobal = part !== "db" && changes(0.2);
      return {
        part,
        name: present(names[part], part)[changes(0.35) ? 1 : 0],
        image: `${part}:${changes(0.7) ? 2 : 1}`,
        isGlobal,
        hasHook: !isGlobal && part !== "db" && changes(0.3),
        needs: parts.slice(0, index).filter(() => prng() < 0.5),
        claims: claims.filter((_, at) => owners[at] === part),
      };
    });
  });
}

export function toDeployment(version: Version, more: Partial<Command> = {}): Command {
  const nameOf = (part: string) => version.find((one) => one.part === part)?.name;
  const services = version.map(({ claims: own, hasHook, image, isGlobal, name, needs, part }) => {
    const routes = own
      .filter((it) => !Number(it))
      .map((it) => `${it}:80${it === restricted ? " allow=10.0.0.0/8" : ""}`);
    const service = {
      image,
      ports: own.filter(Number).map((port) => `${port}:80`),
      volumes: part === "db" ? ["pg_data:/data"] : [],
      depends_on: Object.fromEntries(
        needs.map((it) => [nameOf(it), { condition: "service_healthy" }]),
      ),
      ...(hasHook && { "x-pre_deploy": { command: ["migrate"] } }),
      deploy: {
        mode: isGlobal ? "global" : "replicated",
        labels: routes.length > 0 ? { "swarmkit.ts.routes": routes.join() } : {},
      },
    };
    return [name, service];
  });
  const file = { services: Object.fromEntries(services), volumes: { pg_data: {} } };
  const files = { "compose.yaml": JSON.stringify(file) };
  return { line: "stack deploy --prune --resolve-image never shop", files, ...more };
}

export class KillWorld extends Swarm {
  /** What went wrong at any moment. */
  violations = new Set<string>();
  commitCount = 0;

  static async start(version: Version): Promise<KillWorld> {
    const world = new KillWorld(1, [{ id: "node-1" }]);
    await world.ctl("network create --driver overlay swarmkit-gateway");
    const labels = { "swarmkit.ts.gateway": "isolated" };
    const spec = { annotations: { name: "swarmkit-gateway", labels }, replicated: { replicas: 0 } };
    world.swarm.write((tx) => succeed(tx.create("service", aService({ id: "gateway", spec }))));
    world.advance(1000);
    const { line, files } = toDeployment(version);
    await world.ctl(line, files);
    // A task needs a few seconds to stop.
    const { conduct } = world.#agent;
    conduct.isStubborn = true;
    world.onStep = () => {
      conduct.isStubborn = false;
      if (Math.floor(world.swarm.now / 1000) % 3 === 0) world.swarm.settle();
      conduct.isStubborn = true;
    };
    world.onCommit = () => {
      world.commitCount += 1;
      world.#checkSafety();
    };
    return world;
  }

  get #agent(): FakeAgent {
    return present(this.swarm.agents.get("node-1"), "the agent");
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return { ...handlers, GetGateway: () => ({}) };
  }

  /** Names the parts that do not run, and the ports and routes that no running service has. */
  listMissing() {
    const served = this.#listServices().filter(({ images }) => images.length > 0);
    const found = served.flatMap((it) => [...it.claims, it.images[0]?.split(":")[0]]);
    return [...claims, ...Object.keys(names)].filter((it) => !found.includes(it));
  }

  /** Names the services that do not run as the version says. */
  listDiffering(version: Version) {
    const describe = (it: Pick<ModelService, "claims" | "isGlobal" | "name">, images: string) =>
      `shop_${it.name} ${images} ${it.isGlobal} ${it.claims}`;
    const actual = new Set(this.#listServices().map((it) => describe(it, it.images.join())));
    const wanted = new Set(version.map((it) => describe(it, it.image)));
    return [...new Set([...actual.symmetricDifference(wanted)].map((it) => it.split(" ")[0]))];
  }

  get problem() {
    const { view: state } = this;
    const facts = toSwarmFacts({
      state,
      nowMs: this.swarm.now,
      nodes: state.find("node", { by: "all" }),
    });
    return findProblems(facts).find(({ code }) => code === "deployment-interrupted")?.reasons[0];
  }

  /** Returns the advised rollback. Only a database on its new image may keep it from being advised. */
  findRollback(to: Version, revision: number): string {
    const remedy = this.problem?.remedy ?? "";
    const advised = /'swarmctl (stack rollback [^']*)'/.exec(remedy)?.[1];
    const hasNewDatabase = /shop_(pg_main|postgres)/.test(this.listDiffering(to).join());
    if (advised === undefined && !hasNewDatabase) throw new Error(`no rollback in: ${remedy}`);
    return advised ?? `stack rollback shop --to ${revision}`;
  }

  /** As stored, oldest first. */
  get outcomes() {
    const revisions = [...listRecords(this.view, stackRecords).values()];
    return revisions.sort((a, b) => a.number - b.number).map(({ outcome }) => outcome);
  }

  #listServices() {
    const routes = listRoutes(this.view);
    return this.view
      .find("service", { by: "name-prefix", prefix: "shop_" })
      .filter(({ spec }) => ownerIdOf(spec) === undefined)
      .map(({ endpoint, id, spec }) => ({
        name: spec.annotations.name.slice("shop_".length),
        isGlobal: spec.global !== undefined,
        images: this.#listRunning().flatMap((it) =>
          it.serviceId === id ? (it.spec.container?.image ?? "") : [],
        ),
        claims: [
          ...(endpoint?.ports ?? []).map(({ publishedPort }) => String(publishedPort)),
          ...routes.flatMap(({ host, path, service }) => (service.id === id ? host + path : [])),
        ].sort(),
      }));
  }

  #listRunning() {
    return [...this.#agent.tasks.values()].flatMap(({ state, task }) =>
      state === "RUNNING" ? task : [],
    );
  }

  #checkSafety() {
    const writers = this.#listRunning().filter(({ spec }) => spec.container?.mounts.length);
    if (new Set(writers.map(({ serviceId }) => serviceId)).size > 1)
      this.violations.add("two writers");
    const routes = listRoutes(this.view);
    if (routes.length > 0 && !routes.some(({ allow }) => allow?.length))
      this.violations.add("the restricted route is open");
  }
}
