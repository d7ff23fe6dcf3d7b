// The most common list requests, in a form that stays fast in a swarm of any size.
import { setImmediate } from "node:timers/promises";
import { getCodec } from "@swarmkit/proto";
import type {
  CountTasksResponse,
  ListServicesInPagesRequest,
  ListTasksInPagesRequest,
  Service,
  ServicePage,
  Task,
  TaskDetail,
  TaskPage,
} from "@swarmkit/proto/types";
import { listServicesInOrder } from "../../../core/control/service-lists.ts";
import type { TaskCounter } from "../../../core/control/task-counter.ts";
import { listTasksInOrder } from "../../../core/control/task-lists.ts";
import { type Outcome, succeed } from "../../../core/lib/outcome.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { StoreClient } from "../store/store-client.ts";

const blank = getCodec("Task").create();
const blankService = getCodec("Service").create();
const blankContainer = getCodec("ContainerSpec").create();

export class ListApi {
  readonly #store: Pick<StoreClient, "readFresh" | "view">;
  readonly #counter: TaskCounter;

  constructor(store: Pick<StoreClient, "readFresh" | "view">, counter: TaskCounter) {
    this.#store = store;
    this.#counter = counter;
  }

  async countTasks(): Promise<Outcome<CountTasksResponse>> {
    const fresh = await this.#store.readFresh();
    // The counter has already processed every commit.
    return fresh.ok ? succeed(this.#counter.count(this.#store.view())) : fresh;
  }

  /** Throws a `RefusalError` if another manager must be tried. */
  async *listServices({
    detail,
  }: ListServicesInPagesRequest): AsyncGenerator<ServicePage, void, undefined> {
    for (const services of listServicesInOrder(unwrap(await this.#store.readFresh()))) {
      if (detail === "SERVICE_ID") {
        yield { services: [], counts: [], ids: services.map(({ id }) => id) };
      } else {
        // The counter has only the latest state, in which some of these services may have been removed.
        const view = this.#store.view();
        const counts = services.flatMap(({ id: serviceId }) => {
          const own = this.#counter.find(serviceId, view);
          return own === undefined ? [] : [{ serviceId, ...own }];
        });
        yield { services: services.map(toServiceOutline), counts, ids: [] };
      }
      await setImmediate();
    }
  }

  /** Throws like `listServices`. */
  async *listTasks({
    all: isAll,
    detail,
  }: ListTasksInPagesRequest): AsyncGenerator<TaskPage, void, undefined> {
    for (const tasks of listTasksInOrder(unwrap(await this.#store.readFresh()), isAll)) {
      yield toPage(tasks, detail);
      // A long list must not delay heartbeats or Raft.
      await setImmediate();
    }
  }
}

function toPage(tasks: readonly Task[], detail: TaskDetail): TaskPage {
  if (detail === "TASK_ID") return { tasks: [], ids: tasks.map(({ id }) => id) };
  return { tasks: detail === "TASK_OUTLINE" ? tasks.map(toOutline) : tasks, ids: [] };
}

function toOutline(task: Task): Task {
  const { desiredState, id, jobIteration, meta, nodeId, serviceId, slot } = task;
  const status = { ...task.status, container: undefined, portStatus: undefined };
  return { ...blank, desiredState, id, jobIteration, meta, nodeId, serviceId, slot, status };
}

function toServiceOutline({ id, spec }: Service): Service {
  const { global, globalJob, replicated, replicatedJob } = spec;
  const { container } = spec.task;
  const blankSpec = blankService.spec;
  const outline = container && { ...blankContainer, image: container.image };
  return {
    ...blankService,
    id,
    spec: {
      ...blankSpec,
      annotations: { ...blankSpec.annotations, name: spec.annotations.name },
      task: { ...blankSpec.task, container: outline },
      global,
      globalJob,
      replicated,
      replicatedJob,
    },
  };
}
