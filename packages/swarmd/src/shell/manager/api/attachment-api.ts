// Attaches standalone containers to swarm networks, at the request of their engine or of the Docker API.
import type {
  AttachContainerRequest,
  AttachContainerResponse,
  AttachNetworkRequest,
  AttachNetworkResponse,
  DetachNetworkRequest,
  DetachNetworkResponse,
  ReportContainerNamesRequest,
  ReportContainerNamesResponse,
} from "@swarmkit/proto/types";
import type { Caller } from "../../../core/ca/authorize.ts";
import {
  attachContainer,
  attachNetwork,
  detachNetwork,
  reportContainerNames,
} from "../../../core/control/attachments.ts";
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

  attachContainer(request: AttachContainerRequest): Promise<Outcome<AttachContainerResponse>> {
    const { context, store } = this.#options;
    return store.write((tx) => attachContainer(request, tx, context()));
  }

  reportNames(
    request: ReportContainerNamesRequest,
    { nodeId }: Caller,
  ): Promise<Outcome<ReportContainerNamesResponse>> {
    return this.#options.store.write((tx) => reportContainerNames(request, tx, nodeId));
  }

  detach(
    request: DetachNetworkRequest,
    { nodeId }: Caller,
  ): Promise<Outcome<DetachNetworkResponse>> {
    return this.#options.store.write((tx) => detachNetwork(request, tx, nodeId));
  }
}
