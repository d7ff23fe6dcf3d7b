// A node's usage history. It turns readings into rates, for the host, each running task, and each service.
import type {
  GetUsageRequest,
  GetUsageResponse,
  NodeUsage,
  Task,
  UsageSample,
} from "@swarmkit/proto/types";
import { listLongRunning, withContainer } from "@swarmkit/spec/pods";
import { type Rounds, roundsKept, SampleRing } from "./sample-ring.ts";
import { createSample, type Figure, figures, ratesBetween, sumSamples } from "./samples.ts";
import { restingRounds, sampleSeconds, type UsageCounters } from "./usage.ts";

/** Maximum number of services whose history is kept after their last task on this node has stopped. */
export const stoppedServicesMax = 100;
/** The number of rounds in a task's recent CPU usage. */
const recentRounds = 6;

export type HostCapacity = Pick<
  NodeUsage,
  "cpuCount" | "memoryTotalBytes" | "diskUsedBytes" | "diskTotalBytes"
>;

export interface Readings {
  readonly host: UsageCounters;
  readonly capacity: HostCapacity;
  /** All running tasks. */
  readonly tasks: readonly Task[];
  /** By task ID, or `TASK/NAME` for a sidecar. A task that could not be read gets a gap in its history. */
  readonly counters: ReadonlyMap<string, UsageCounters>;
}

export interface UsageTotals {
  readonly memoryBytes: number;
  /** Each rate integrated over time, which gives seconds or bytes. */
  readonly integrals: Readonly<Partial<Record<Figure, number>>>;
}

/** The figures for Prometheus. */
export interface UsageSummary {
  readonly host: UsageTotals & HostCapacity;
  readonly services: readonly (UsageTotals & { name: string; taskCount: number })[];
}

interface Series {
  readonly ring: SampleRing;
  /** Undefined if the last round has no sample. */
  latest?: UsageSample | undefined;
  counters?: UsageCounters | undefined;
}

type Integrals = Partial<Record<Figure, number>>;
type TaskSeries = Series & {
  readonly serviceId: string;
  /** Empty unless the task is a pod. The main container is first. */
  readonly containers: readonly (Series & { readonly name: string })[];
};
type ServiceSeries = Series & { name: string; taskCount: number; readonly integrals: Integrals };

export class UsageRecorder {
  readonly #host: Series = { ring: new SampleRing() };
  readonly #hostIntegrals: Integrals = {};
  /** A service has its own series, so that its history outlives its tasks. */
  readonly #services = new Map<string, ServiceSeries>();
  #tasks = new Map<string, TaskSeries>();
  #capacity: HostCapacity | undefined;
  #lastRound = -1;

  /** Rates are averages since the previous reading, so they fill the rounds in between. A longer stall leaves a gap. */
  record(round: number, { host, capacity, tasks, counters }: Readings): void {
    const rounds = { from: Math.max(this.#lastRound, round - restingRounds) + 1, to: round };
    this.#lastRound = round;
    const seconds = (host.atMs - (this.#host.counters ?? host).atMs) / 1000;
    this.#capacity = capacity;
    advance(this.#host, rounds, host);
    if (this.#host.latest) integrate(this.#hostIntegrals, this.#host.latest, seconds);
    const known = this.#tasks;
    this.#tasks = new Map();
    for (const { id, serviceId, spec } of tasks) {
      if (!known.has(id) && !counters.has(id)) continue;
      const series = known.get(id) ?? {
        ring: new SampleRing(),
        serviceId,
        containers: listLongRunning(spec).map(({ name }) => ({ name, ring: new SampleRing() })),
      };
      advance(series, rounds, counters.get(id), advanceContainers(series, rounds, id, counters));
      this.#tasks.set(id, series);
    }
    this.#recordServices(rounds, tasks, seconds);
    this.#evictServices(round);
  }

  /**
   * Returns undefined before the second round. Node IDs are left to the leader, and times are relative to the last
   * round, so that the clocks of different nodes need not agree.
   */
  report(request: GetUsageRequest): GetUsageResponse | undefined {
    const { latest, ring: hostRing } = this.#host;
    if (latest === undefined || this.#capacity === undefined) return undefined;
    const selected = new Set(request.serviceIds);
    const isSelected = (id: string): boolean => selected.size === 0 || selected.has(id);
    const recent = { from: hostRing.lastRound - recentRounds + 1, to: hostRing.lastRound };
    const recentCpu = (of: SampleRing): number => of.sum("cpuCores", recent) / of.count(recent);
    const nodes = request.withNodes
      ? [{ ...this.#capacity, nodeId: "", latest, history: this.#history(request, hostRing) }]
      : [];
    const services = [...this.#services]
      .filter(([id]) => request.withServices && isSelected(id))
      .map(([serviceId, series]) => ({
        serviceId,
        taskCount: series.taskCount,
        latest: series.latest ?? sumSamples([]),
        // Averaged over the whole step, or a task that moves within a step would count fully on both nodes.
        history: this.#history(request, series.ring, hostRing),
      }));
    const tasks = [...this.#tasks].flatMap(([taskId, series]) => {
      const { containers, counters, latest, ring, serviceId } = series;
      if (!request.withTasks || latest === undefined || !isSelected(serviceId)) return [];
      return {
        taskId,
        serviceId,
        nodeId: "",
        latest,
        history: this.#history(request, ring),
        recentCpuCores: recentCpu(ring),
        hasDisk: counters?.disk !== undefined,
        hasNetwork: counters?.network !== undefined,
        containers: containers.flatMap(({ latest, name, ring }) =>
          latest ? { name, latest, recentCpuCores: recentCpu(ring) } : [],
        ),
      };
    });
    return { nodes, services, tasks, unavailable: [], stepSeconds: request.stepSeconds };
  }

  summarize(): UsageSummary | undefined {
    if (this.#host.latest === undefined || this.#capacity === undefined) return undefined;
    const { memoryBytes } = this.#host.latest;
    return {
      host: { ...this.#capacity, memoryBytes, integrals: this.#hostIntegrals },
      services: [...this.#services.values()].flatMap(({ integrals, latest, name, taskCount }) =>
        latest === undefined ? [] : { name, taskCount, integrals, memoryBytes: latest.memoryBytes },
      ),
    };
  }

  #recordServices(rounds: Rounds, tasks: readonly Task[], seconds: number): void {
    for (const series of this.#services.values()) {
      series.latest = undefined;
      series.taskCount = 0;
    }
    for (const { id, serviceId, serviceAnnotations } of tasks) {
      const sample = this.#tasks.get(id)?.latest;
      if (sample === undefined) continue;
      const series: ServiceSeries = this.#services.get(serviceId) ?? {
        ring: new SampleRing(),
        name: serviceAnnotations.name,
        taskCount: 0,
        integrals: {},
      };
      series.latest = series.latest ? sumSamples([series.latest, sample]) : sample;
      series.taskCount += 1;
      this.#services.set(serviceId, series);
    }
    for (const { integrals, latest, ring } of this.#services.values()) {
      if (latest === undefined) continue;
      ring.add(rounds, latest);
      integrate(integrals, latest, seconds);
    }
  }

  #evictServices(round: number): void {
    const stopped = [...this.#services]
      .filter(([, { latest }]) => latest === undefined)
      .sort(([, left], [, right]) => right.ring.lastRound - left.ring.lastRound);
    for (const [index, [id, { ring }]] of stopped.entries()) {
      if (index >= stoppedServicesMax || round - ring.lastRound >= roundsKept)
        this.#services.delete(id);
    }
  }

  /** Each point is the mean over the rounds of its step in which `divisor` has a sample. */
  #history(request: GetUsageRequest, ring: SampleRing, divisor = ring): readonly UsageSample[] {
    const width = Math.max(1, Math.ceil(request.stepSeconds / sampleSeconds));
    const length = Math.min(roundsKept, request.historySeconds / sampleSeconds);
    const points: UsageSample[] = [];
    for (let age = 0; age < length; age += width) {
      const to = this.#host.ring.lastRound - age;
      const rounds = { from: to - Math.min(width, roundsKept - age) + 1, to };
      if (ring.count(rounds) === 0) continue;
      const count = divisor.count(rounds);
      const timeMs = 0 - age * sampleSeconds * 1000;
      points.push(createSample(timeMs, (figure) => ring.sum(figure, rounds) / count));
    }
    return points.reverse();
  }
}

/** Returns rates, because a sum of counters would fall when a sidecar exits. */
function advanceContainers(
  { containers }: TaskSeries,
  rounds: Rounds,
  taskId: string,
  counters: Readings["counters"],
): readonly UsageSample[] {
  return containers.flatMap((one, index) => {
    const own = counters.get(withContainer(taskId, one.name));
    // All containers see the same network interfaces.
    advance(
      one,
      rounds,
      index === 0 ? counters.get(taskId) : own && { ...own, network: undefined },
    );
    return one.latest ?? [];
  });
}

function advance(
  series: Series,
  rounds: Rounds,
  counters: UsageCounters | undefined,
  parts: readonly UsageSample[] = [],
): void {
  series.latest = series.counters && counters && ratesBetween(series.counters, counters);
  series.counters = counters;
  if (parts.length > 1) series.latest &&= sumSamples(parts);
  if (series.latest !== undefined) series.ring.add(rounds, series.latest);
}

function integrate(integrals: Integrals, sample: UsageSample, seconds: number): void {
  for (const figure of figures)
    integrals[figure] = (integrals[figure] ?? 0) + sample[figure] * seconds;
}
