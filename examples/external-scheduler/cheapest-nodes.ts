// An external scheduler that moves a service's tasks to the nodes with the lowest `price` label.
// docs/how-to/external-scheduler.md explains how to run and adapt it.
import { execFile, spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
// Node.js erases this import, so the file also runs outside the repository.
import type { Mount, Node, Service, Task } from "../../packages/proto/gen/types.ts";

const resyncMs = 15_000;
const backoffMsMax = 3_600_000;
const outputBytesMax = 256 * 1024 * 1024;
const [name = ""] = process.argv.slice(2);
const stop = new AbortController();
const { signal } = stop;
const backoffs = new Map<string, { readonly delayMs: number; readonly until: number }>();
let dueAt = 0;

function swarmctl(...args: string[]): Promise<{ stdout: string; stderr: string }> {
  signal.throwIfAborted();
  // Ctrl-C reaches swarmctl too. A second signal would keep it from canceling its move.
  return promisify(execFile)("swarmctl", args, { maxBuffer: outputBytesMax });
}

async function list<Row>(...args: string[]): Promise<Row[]> {
  const { stdout } = await swarmctl(...args, "--format", "json");
  return stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
}

function priceOf(node: Node | undefined): number {
  const label = node?.spec.annotations.labels["price"] ?? "";
  return /^\d+(\.\d+)?$/.test(label) ? Number(label) : Infinity;
}

/** The placement rule, best move first. Each move strictly lowers a task's price, so moves cannot cycle. */
function* proposeMoves(tasks: Task[], nodes: Node[]): Generator<[Task, Node]> {
  const costOf = (task: Task): number => priceOf(nodes.find(({ id }) => id === task.nodeId));
  const free = nodes.filter(({ id }) => !tasks.some(({ nodeId }) => nodeId === id));
  for (const node of free.toSorted((a, b) => priceOf(a) - priceOf(b))) {
    for (const task of tasks.toSorted((a, b) => costOf(b) - costOf(a)))
      if (priceOf(node) < costOf(task)) yield [task, node];
  }
}

/** Whether a move takes the mount's data along, and moves no other service with it. */
function isPortable({ type, source, readonly }: Mount, others: Service[]): boolean {
  if (type !== "VOLUME") return type !== "BIND" || readonly;
  if (readonly || source === "" || /\.Task\.(ID|Name)/.test(source)) return false;
  const own = toPattern(source, name);
  return !others.some(({ spec }) =>
    spec.task.container?.mounts.some((it) => {
      const other = it.type === "VOLUME" && toPattern(it.source, spec.annotations.name);
      return other && (own.source === other.source || own.test(it.source) || other.test(source));
    }),
  );
}

/** Matches the volume names to which a service's template can expand. */
function toPattern(source: string, service: string): RegExp {
  const named = source.replaceAll(/{{\s*\.Service\.Name\s*}}/g, service);
  return new RegExp(`^${named.replaceAll(/{{.*?}}|[^\w-]/g, ".+")}$`);
}

function findObstacle(service: Service, others: Service[], tasks: Task[], nodes: Node[]): string {
  const { spec, updateStatus } = service;
  if (spec.replicated === undefined) return "the service is not replicated";
  if (spec.annotations.labels["swarmkit.ts.auto-rebalance"] === "true")
    return "--auto-rebalance would undo the moves";
  const mount = spec.task.container?.mounts.find((it) => !isPortable(it, others));
  if (mount) return `the data in ${mount.target} cannot move safely`;
  if (updateStatus && !updateStatus.state.endsWith("COMPLETED")) return "an update is unfinished";
  if (tasks.some(({ nodeId }) => nodeId !== "" && !nodes.some(({ id }) => id === nodeId)))
    return "a task's node is drained, paused or down";
  if (tasks.some(({ annotations }) => "swarmkit.ts.data-left-on" in annotations.labels))
    return "a task runs without its newest data; see 'swarmctl volume ls --local'";
  // A move in progress shows as an extra or starting task, also after a restart of this program.
  const isRunning = tasks.every(({ status }) => status.state === "RUNNING");
  return isRunning && tasks.length === spec.replicated.replicas ? "" : "tasks are changing";
}

function hasFailedRecently({ status: { state, timestamp } }: Task): boolean {
  const ageMs = Date.now() - (timestamp?.seconds ?? 0) * 1000;
  return ["FAILED", "REJECTED"].includes(state) && ageMs < backoffMsMax;
}

/** Reads the current state, makes at most one move, and describes the result. */
async function reconcile(): Promise<string> {
  // Services come first, so that a finished update is never paired with older tasks.
  const services = await list<Service>("service", "ls");
  const nodes = (await list<Node>("node", "ls")).filter(
    ({ spec, status }) => spec.availability === "ACTIVE" && status.state === "READY",
  );
  const history = await list<Task>("service", "ps", name);
  const tasks = history.filter(({ desiredState }) => ["READY", "RUNNING"].includes(desiredState));
  const service = services.find(({ spec }) => spec.annotations.name === name);
  if (service === undefined) return `waiting: no service is named ${name}`;
  const others = services.filter((it) => it !== service);
  const obstacle = findObstacle(service, others, tasks, nodes);
  if (obstacle !== "") return `waiting: ${obstacle}`;

  for (const [key, { until }] of backoffs)
    if (until + backoffMsMax < Date.now()) backoffs.delete(key);
  const moves = [...proposeMoves(tasks, nodes)];
  for (const [{ slot }, node] of moves) {
    const key = `${slot} ${node.id}`;
    const { delayMs = resyncMs, until = 0 } = backoffs.get(key) ?? {};
    if (until > Date.now()) continue;
    if (history.some((task) => task.nodeId === node.id && hasFailedRecently(task))) continue;
    // The spec does not show an image's anonymous volumes, but a dry run that replaces tasks warns about them.
    const { stderr } = await swarmctl("service", "update", name, "--force", "--dry-run");
    if (stderr !== "") return `waiting: ${stderr.trim()}`;
    // Successful moves count too, in case something keeps undoing them.
    await swarmctl("service", "move", "--quiet", `${name}.${slot}`, node.id).finally(() => {
      const nextMs = Math.min(2 * delayMs, backoffMsMax);
      backoffs.set(key, { delayMs: nextMs, until: Date.now() + delayMs });
    });
    return `moved ${name}.${slot} to ${node.description?.hostname}`;
  }
  return moves.length === 0 ? "converged" : "waiting: backing off from the cheaper nodes";
}

/** An event only brings the next pass forward, so a missed event is harmless. */
function watch(): void {
  const args = ["events", "--kind", "node,service,task", "--format", "json"];
  const events = spawn("swarmctl", args, { signal, stdio: ["ignore", "pipe", "inherit"] });
  events.stdout.on("data", () => {
    dueAt = 0;
  });
  events.on("error", (error) => signal.aborted || console.error(error.message));
  events.on("close", () => setTimeout(watch, resyncMs).unref());
}

if (process.argv.length !== 3 || !/^\w/.test(name)) {
  console.error("Usage: node cheapest-nodes.ts SERVICE");
  process.exit(2);
}
for (const event of ["SIGINT", "SIGTERM"]) process.once(event, () => stop.abort());
watch();
for (let previous = ""; !signal.aborted; await sleep(1000)) {
  if (Date.now() < dueAt) continue;
  dueAt = Date.now() + resyncMs;
  const result = await reconcile().catch((error: Error) => `failed: ${error.message.trim()}`);
  if (result !== previous && !signal.aborted) console.log(result);
  previous = result;
}
