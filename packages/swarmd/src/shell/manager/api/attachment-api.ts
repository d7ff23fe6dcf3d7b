// Attaches standalone containers to overlay networks at the request of their engine.
import type {
  AttachNetworkRequest,
  AttachNetworkResponse,
  DetachNetworkRequest,
  DetachNetworkResponse,
} from "@swarmkit/proto/types";
import type { Caller } from "../../../core/ca/authorize.ts";
import { attachNetwork, detachNetwork } from "../../../core/control/attachments.ts";
import type { ControlContext } from "../../../core/control/context.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { StoreClient } from "../store/store-client.ts";

export interface AttachmentApiOptions {
  readonly store: StoreClient;
  context(): Pick<ControlContext, "now" | "ids">;
}

export class AttachmentApi {
  readonly #options: AttachmentApiOptions;

  constructor(options: AttachmentApiOptions) {
    this.#options = options;
  }

  attach(
    request: AttachNetworkRequest,
    { nodeId }: Caller,
  ): Promise<Outcome<AttachNetworkResponse>> {
    const { context, store } = this.#options;
    return store.write((tx) => attachNetwork(request, tx, { ...context(), nodeId }));
  }

  detach(
    request: DetachNetworkRequest,
    { nodeId }: Caller,
  ): Promise<Outcome<DetachNetworkResponse>> {
    return this.#options.store.write((tx) => detachNetwork(request, tx, nodeId));
  }
}
