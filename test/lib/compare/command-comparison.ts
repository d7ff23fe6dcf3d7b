// Runs the same commands with docker and swarmctl, and compares their output and the resulting services and containers.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { waitUntil } from "../../../scripts/lib/base/run.ts";
import { callEngine } from "../../../scripts/lib/engine/engine-api.ts";
import type { ContainerInfo } from "../docker/docker-world.ts";
import type { Twin, TwinSwarms } from "../docker/twin-swarms.ts";
import { compareSettings, type Difference, findDifferences } from "./container-differences.ts";
import { linesOf, type Page } from "./docker-manual.ts";
import { isSettled, isWanted } from "./settled-swarm.ts";

const settleTimeoutMs = 90_000;

/** A difference in a command's output or in a resulting service or container. `left` is Docker's value. */
export interface CommandDifference extends Difference {
  /** The command line or the service name. */
  readonly subject: string;
  readonly kind: "answer" | "service" | "container";
}

/** Runs a page's commands, compares the results and cleans up. */
export async function comparePage(
  world: TwinSwarms,
  page: Page,
): Promise<readonly CommandDifference[]> {
  const differences: CommandDifference[] = [];
  for (const line of linesOf(page)) {
    if (page.runs !== false && reads(line)) await settle(world);
    const answers = await Promise.all(world.both.map((twin) => answer(twin, line)));
    const found = compareSettings("", answers[0], answers[1]);
    for (const each of found) differences.push({ kind: "answer", subject: line, ...each });
  }
  if (page.runs !== false) await settle(world);
  differences.push(...(await compareServices(world)));
  if (page.runs !== false) differences.push(...(await compareContainers(world)));
  await Promise.all(world.both.map(clear));
  return differences;
}

/** Whether the command shows task state, so that both swarms must converge first. */
function reads(line: string): boolean {
  return /^docker \w+ (ls|list|ps|logs)\b/.test(line);
}

async function settle(world: TwinSwarms): Promise<void> {
  await waitUntil(
    async () => {
      const states = await Promise.all(world.both.map(({ caller }) => isSettled(caller)));
      return states.every(Boolean) ? true : undefined;
    },
    { what: "both swarms to do as they were told", timeoutMs: settleTimeoutMs },
  );
}

interface Answer {
  readonly status: "done" | "refused";
  /** Omitted for a failed command, where only the status is compared. */
  readonly output?: string;
}

async function answer(twin: Twin, line: string): Promise<Answer> {
  const { status, stdout } = await twin.type(line);
  return status === 0 ? { status: "done", output: makeAlike(stdout) } : { status: "refused" };
}

/** Normalizes IDs, times and column widths, which always differ between swarms. */
export function makeAlike(text: string): string {
  return text
    .replace(/\b(?=\d*[a-z])(?:[0-9a-z]{25}|[0-9a-z]{12})\b/g, "<id>")
    .replace(/\b\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z| \+0000 UTC)/g, "<time>")
    .replace(/\b(?:[Ll]ess than a second|About a minute|\d+ (?:second|minute)s?) ago\b/g, "<ago>")
    .replace(/ +/g, " ")
    .replace(/ $/gm, "")
    .trim();
}

interface DockerSpec {
  readonly Name: string;
}

/** Compares the service specs in Docker's format, as each client prints them. */
async function compareServices({ both }: TwinSwarms): Promise<readonly CommandDifference[]> {
  const [theirs, ours] = await Promise.all(
    both.map(async (twin) => {
      const { services } = await twin.caller.must("ListServices", {});
      if (services.length === 0) return new Map<string, DockerSpec>();
      const ids = services.map(({ id }) => id).join(" ");
      const { stdout } = await twin.type(`docker service inspect -f '{{json .Spec}}' ${ids}`);
      const lines = makeAlike(stdout).split("\n");
      const specs = lines.map((line): DockerSpec => JSON.parse(line, sortReferences));
      return new Map(specs.map((spec) => [spec.Name, spec]));
    }),
  );
  return compareAll("service", theirs, ours, (left, right) => compareSettings("", left, right));
}

/** The Docker CLI adds secrets and configs to a service in arbitrary order. */
function sortReferences(key: string, value: unknown): unknown {
  if (key !== "Secrets" && key !== "Configs") return value;
  return (value as readonly object[]).toSorted((left, right) =>
    JSON.stringify(left) < JSON.stringify(right) ? -1 : 1,
  );
}

async function compareContainers({ both }: TwinSwarms): Promise<readonly CommandDifference[]> {
  const [theirs, ours] = await Promise.all(both.map(findContainers));
  return compareAll("container", theirs, ours, findDifferences);
}

/** Returns the containers of all current tasks, keyed by service and slot. */
async function findContainers({ caller, engine }: Twin): Promise<Map<string, ContainerInfo>> {
  const { services } = await caller.must("ListServices", {});
  // Docker's manager may keep the tasks of removed jobs.
  const serviceIds = services.map(({ id }) => id);
  const { tasks } = await caller.must("ListTasks", { filters: { serviceIds } });
  const found = new Map<string, ContainerInfo>();
  if (services.length === 0) return found;
  for (const task of tasks.filter(isWanted)) {
    const id = containerOf(task);
    if (id === "") continue;
    const path = `/containers/${id}/json`;
    const text = await callEngine(engine.socketPath, { method: "GET", path });
    found.set(`${task.serviceAnnotations.name}.${task.slot}`, JSON.parse(text));
  }
  return found;
}

function containerOf({ status }: Task): string {
  return status.container?.containerId ?? "";
}

function compareAll<Value>(
  kind: CommandDifference["kind"],
  theirs: ReadonlyMap<string, Value> = new Map(),
  ours: ReadonlyMap<string, Value> = new Map(),
  compare: (left: Value, right: Value) => readonly Difference[],
): readonly CommandDifference[] {
  return [...new Set([...theirs.keys(), ...ours.keys()])].flatMap((subject) => {
    const [left, right] = [theirs.get(subject), ours.get(subject)];
    const found =
      left === undefined || right === undefined
        ? [{ setting: "", left: left && "there", right: right && "there" }]
        : compare(left, right);
    return found.map((difference) => ({ kind, subject, ...difference }));
  });
}

async function clear({ caller }: Twin): Promise<void> {
  const { services } = await caller.must("ListServices", {});
  for (const { id: serviceId } of services) await caller.must("RemoveService", { serviceId });
  const { secrets } = await caller.must("ListSecrets", {});
  for (const { id: secretId } of secrets) await caller.must("RemoveSecret", { secretId });
  const { configs } = await caller.must("ListConfigs", {});
  for (const { id: configId } of configs) await caller.must("RemoveConfig", { configId });
}
