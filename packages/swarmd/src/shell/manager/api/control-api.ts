// The Control API as a function: runs the core's rules on the replicated store. It knows no protocol.
import { getCodec } from "@swarmkit/proto";
import type { CheckChangesRequest, CheckChangesResponse } from "@swarmkit/proto/types";
import { checkChanges, type DryRunContext } from "../../../core/control/check-changes.ts";
import type { ControlContext, Need, Prepared } from "../../../core/control/context.ts";
import {
  type ControlHandler,
  type ControlMethod,
  type ControlRequest,
  type ControlResponse,
  controlHandlers,
} from "../../../core/control/handlers.ts";
import { type Outcome, refuse } from "../../../core/lib/outcome.ts";
import type { SecretProvider } from "../../plugins/secret-provider.ts";
import type { RootChanges } from "../ca/root-changes.ts";
import type { StoreClient } from "../store/store-client.ts";

export interface ControlApiOptions {
  readonly store: StoreClient;
  readonly roots: Pick<RootChanges, "prepare">;
  readonly secrets: Pick<SecretProvider, "check">;
  /** The facts of the moment; asked each time. */
  context(): ControlContext;
}

/** The store keeps nothing of a transaction that returns a refusal. */
const discarded = refuse("aborted", "dry run");

export class ControlApi {
  readonly #options: ControlApiOptions;

  constructor(options: ControlApiOptions) {
    this.#options = options;
  }

  /**
   * Answers a call on this manager. The refusal "not-leader" says that nothing was done, and that another manager
   * has to be asked. Requests are whole messages, as the codecs make them.
   */
  async call<M extends ControlMethod>(
    method: M,
    request: ControlRequest<M>,
  ): Promise<Outcome<ControlResponse<M>>> {
    const { context, store } = this.#options;
    const handler: ControlHandler<M> = controlHandlers[method];
    if (handler.kind === "read") {
      const fresh = await store.readFresh();
      return fresh.ok ? handler.run(request, fresh.value, context()) : fresh;
    }
    const need = handler.needs?.(request);
    const prepared = need === undefined ? {} : await this.#prepare(need);
    return await store.write((transaction) =>
      handler.run(request, transaction, { ...context(), ...prepared }),
    );
  }

  /** Says which of the changes would be refused, and makes none of them. */
  async checkChanges(request: CheckChangesRequest): Promise<Outcome<CheckChangesResponse>> {
    const { context, store } = this.#options;
    const prepared = new Map<number, Prepared>();
    for (const [index, { createSecret }] of request.changes.entries()) {
      const driver = createSecret?.spec?.driver;
      if (driver !== undefined)
        prepared.set(index, await this.#prepare({ kind: "driver", driver }));
    }
    let answer: Outcome<CheckChangesResponse> = discarded;
    const outcome = await store.write<never>((transaction) => {
      const common = context();
      const dryRun: DryRunContext = {
        contextOf: (index) => ({ ...common, ...prepared.get(index) }),
        measure: (service) => getCodec("Service").encode(service).length,
      };
      answer = checkChanges(request, transaction, dryRun);
      return discarded;
    });
    return outcome === discarded ? answer : outcome;
  }

  async #prepare(need: Need): Promise<Prepared> {
    const { context, roots, secrets } = this.#options;
    switch (need.kind) {
      case "root":
        return { preparedRoot: await roots.prepare(need.request, context()) };
      case "driver":
        return { driverRefusal: await secrets.check(need.driver) };
    }
  }
}
