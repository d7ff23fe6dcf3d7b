// Test fixture: publishes changes to a watch stream and a real event history, as a manager does.
import { PassThrough } from "node:stream";
import type { WatchMessage } from "@swarmkit/proto/types";
import { tableNames } from "../../../core/store/schema.ts";
import type { StoreEvent } from "../../../core/store/types.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { silentLogger } from "../../base/log.ts";
import { EventApi } from "../../manager/api/event-api.ts";
import type { ManagerApi } from "../../manager/api/manager-api.ts";
import { type FakeApis, managerWith } from "../../manager/testing/add-apis.ts";

export class EventSource {
  readonly #changes = new PassThrough({ objectMode: true });
  readonly #view = new ControlCaller().store.view();
  readonly #history = new EventApi({
    clock: { now: Date.now },
    log: silentLogger,
    view: () => this.#view,
    isReplaying: () => false,
  });
  #index = 0;

  readonly apis: FakeApis = {
    watches: {
      watch: () =>
        this.#changes[Symbol.asyncIterator]() as AsyncGenerator<WatchMessage, void, undefined>,
    },
    events: this.#history,
  };
  readonly manager: ManagerApi = managerWith(this.apis, () => this.#view);

  publish(message: WatchMessage): void {
    this.#index += 1;
    const events = message.events.map(({ action, object, oldObject }) => {
      const table = tableNames.find((name) => object?.[name]) ?? "service";
      const kind = action.replace("WATCH_ACTION_", "").toLowerCase();
      return { table, kind, object: object?.[table], old: oldObject?.[table] } as StoreEvent;
    });
    this.#history.handle({ index: this.#index, events });
    this.#changes.write({ ...message, version: { index: this.#index } });
  }

  close(): void {
    this.#changes.destroy();
  }
}
