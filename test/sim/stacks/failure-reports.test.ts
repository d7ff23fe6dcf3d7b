// For the commonest failures, the first five lines of `status` tell whether the site is up, why, and what to run.
import { expect, test } from "vitest";
import type { Task } from "../../../packages/proto/gen/types.ts";
import { reportedLabels } from "../../../packages/spec/src/labels.ts";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import {
  findProblems,
  toProblemList,
  toSwarmFacts,
} from "../../../packages/spec/src/problems/index.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { DeployWorld } from "./deploy-world.ts";

interface Fault {
  /** The task fails to enter this state, or else exits after two seconds. */
  readonly at?: "READY" | "RUNNING";
  readonly err: string;
  readonly log?: string;
}

const password = "hush-hush-hush";
const exited = "task: non-zero exit (1)";
const log = `Starting shop\nConnecting with ${password}\nFATAL: column "discount" does not exist\n    at query (db.js:12:3)\n\nNode.js v26.0.0\n`;
/** By image tag, with the errors that the Docker executor reports. */
const faults: Readonly<Record<string, Fault>> = {
  crash: {
    err: exited,
    log,
  },
  unproven: { at: "RUNNING", err: exited, log },
  early: { at: "RUNNING", err: "task: exited (1) before it became healthy", log },
  missing: { at: "READY", err: "No such image: shop:missing" },
  nocommand: {
    at: "RUNNING",
    err: 'starting container failed: exec: "serve": executable file not found in $PATH',
  },
  hungry: { err: "task: non-zero exit (137): out of memory", log: "Loading the catalog\n" },
  sick: {
    at: "RUNNING",
    err: "unhealthy container: curl: (7) Failed to connect to localhost port 80",
    log: "Listening on port 8080\n",
  },
  taken: {
    at: "RUNNING",
    err: "starting container failed: driver failed programming external connectivity on endpoint shop_web.1: Bind for 0.0.0.0:80 failed: port is already allocated",
  },
};

class Site extends DeployWorld {
  readonly transcript: string[] = [];
  /** The tag that the image `shop:good` behaves like. */
  actsAs = "good";

  constructor() {
    const engineLabels = {
      [reportedLabels.features]: leaderFeatures.join(),
      [reportedLabels.version]: "0.6.0",
    };
    const resources = { nanoCpus: 1e9, memoryBytes: 2 ** 31 };
    super(
      1,
      ["host-1", "host-2"].map((id) => ({ id, engineLabels, resources })),
    );
    const started = new Map<string, number>();
    for (const agent of this.swarm.agents.values()) {
      agent.enter = (task, state) =>
        this.#faultOf(task)?.at === state ? this.#faultOf(task)?.err : undefined;
      const reports = agent.reports.bind(agent);
      // A real agent's message tells a failed start from a later exit.
      agent.reports = (now) =>
        reports(now).map((it) =>
          started.has(it.taskId) || it.status.err === exited
            ? { ...it, status: { ...it.status, message: "started" } }
            : it,
        );
    }
    this.onStep = () => {
      for (const agent of this.swarm.agents.values())
        for (const [id, { state, task }] of agent.tasks) {
          if (state !== "RUNNING") continue;
          const fault = this.#faultOf(task);
          started.set(id, started.get(id) ?? this.swarm.now);
          if (fault === undefined || this.swarm.now < Number(started.get(id)) + 2000) continue;
          agent.setError(id, fault.err);
          agent.exit(id, "FAILED");
        }
    };
  }

  async deploy(tag: string, more = ""): Promise<void> {
    const web = `{image: "shop:${tag}", restart: always, environment: [PASSWORD=${password}], ${more}}`;
    const files = { "compose.yaml": `services: {web: ${web}}\nvolumes: {data: {}}` };
    const { exitCode, stderr } = await this.run({ line: "stack deploy shop --timeout 2m", files });
    if (exitCode === 0) return this.advance(600_000);
    this.transcript.push(
      `$ swarmctl stack deploy shop\n${stderr.slice(stderr.search(/^shop_web: \d|^Error/m))}exit code ${exitCode}\n`,
    );
  }

  /** On a terminal of 100 columns. */
  async show(line: string): Promise<string> {
    const world = { now: () => this.swarm.now, connect: async () => this.connect() };
    const { stdout } = await runSwarmctl(line, { world, isTerminal: true, columns: 100 });
    this.transcript.push(`$ swarmctl ${line}\n${stdout}`);
    return stdout;
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    const findLog = (id = ""): string => {
      const task = this.view.get("task", id);
      return (task && this.#faultOf(task)?.log) ?? "";
    };
    const ListProblems = () => {
      const { view: state } = this;
      const nodes = state.find("node", { by: "all" });
      return {
        problems: toProblemList(
          findProblems(toSwarmFacts({ state, nodes, nowMs: this.swarm.now })),
        ),
      };
    };
    return {
      ...handlers,
      ListProblems,
      async *subscribeLogs({ selector }) {
        yield { messages: [{ data: Buffer.from(findLog(selector?.taskIds[0])) }] };
      },
    };
  }

  #faultOf({ spec }: Task): Fault | undefined {
    return faults[(spec.container?.image.split(":")[1] ?? "").replace("good", this.actsAs)];
  }
}

const release = (tag: string, more: string) => async (site: Site) => {
  await site.deploy("good", more);
  await site.deploy(tag, more);
};
const order = (value: string) => `deploy: {update_config: {order: ${value}}}`;
const probed = `healthcheck: {test: [CMD, curl, localhost]}`;
const [down, previous] = ["shop_web is down", "The previous version of shop_web is still serving"];

type Case = [
  name: string,
  cause: (site: Site) => Promise<void>,
  effect: string,
  why: string,
  command: string,
];

const cases: readonly Case[] = [
  [
    "crash-rolled-back",
    async (site) => {
      await site.run({ line: "cluster update --defaults safe" });
      await release("unproven", "ports: ['80:80']")(site);
    },
    previous,
    'FATAL: column "discount"',
    "task logs",
  ],
  [
    "crash-beside-old-version",
    release("early", `${probed}, ${order("start-first")}`),
    previous,
    'FATAL: column "discount"',
    "stack rollback shop",
  ],
  [
    "crash-at-start",
    release("crash", order("stop-first")),
    down,
    'FATAL: column "discount"',
    "stack rollback shop",
  ],
  [
    "crash-loop-later",
    async (site) => {
      await site.deploy("good");
      site.actsAs = "crash";
    },
    down,
    'FATAL: column "discount"',
    "task logs",
  ],
  [
    "missing-image",
    release("missing", order("start-first")),
    previous,
    "No such image: shop:missing",
    "stack rollback shop",
  ],
  [
    "missing-command",
    (site) => site.deploy("nocommand"),
    down,
    '"serve": executable file not found',
    "service update shop_web --command",
  ],
  [
    "out-of-memory",
    (site) => site.deploy("hungry", "mem_limit: 64m"),
    down,
    "out of memory",
    "service update shop_web --limit-memory",
  ],
  [
    "failing-health-check",
    release("sick", `${probed}, ${order("start-first")}`),
    previous,
    "Failed to connect to localhost",
    "stack rollback shop",
  ],
  [
    "lost-node",
    async (site) => {
      await site.run({ line: "cluster update --defaults safe" });
      await site.deploy("good", "volumes: ['data:/data']");
      for (const agent of site.swarm.agents.values()) agent.isCutOff = agent.tasks.size > 0;
    },
    down,
    "host-1 is DOWN",
    "doctor",
  ],
  [
    "no-node-fits",
    (site) => site.deploy("good", "deploy: {resources: {reservations: {memory: 8g}}}"),
    down,
    "insufficient resources",
    "service update shop_web --reserve",
  ],
  [
    "taken-port",
    (site) => site.deploy("taken", "ports: [{target: 80, published: 80, mode: host}]"),
    down,
    "port 80",
    "service update shop_web --publish-rm",
  ],
];

test.each(cases)("%s", async (name, cause, effect, why, command) => {
  const site = new Site();
  await cause(site);
  site.advance(60_000);
  const status = await site.show("status");
  const explanation = await site.show("task why shop_web");
  // Task IDs depend on every random choice before them.
  const transcript = site.transcript
    .join("\n")
    .replace(/\b[a-z0-9]{25}\b/g, "TASK".padEnd(25, "_"));
  await expect(transcript).toMatchFileSnapshot(`testdata/failure-reports/${name}.txt`);
  const [first, ...others] = status.split("\n").slice(0, 5);
  expect(first).toContain(`error: ${effect}`);
  for (const text of [others.join(" "), explanation]) {
    const [reason, action] = text.replace(/\s+/g, " ").split("What to do : ");
    expect(reason).toContain(why);
    expect(action).toMatch(new RegExp(`^[^']*'(sudo )?swarmctl ${command}[^']*'`));
  }
  expect(explanation).toMatch(new RegExp(`^${effect}`));
  // The lost node is a problem of its own.
  expect(status.match(/^(error|warning): /gm)).toHaveLength(name === "lost-node" ? 2 : 1);
  expect(transcript).not.toContain(password);
  if (effect === previous) expect(transcript).not.toContain("0/1 tasks running");
});
