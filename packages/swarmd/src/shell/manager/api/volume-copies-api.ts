import type { ReportCopiesRequest, ReportCopiesResponse } from "@swarmkit/proto/types";
import type { Outcome } from "../../../core/lib/outcome.ts";
import { reportCopies } from "../../../core/volume-copy/copy-reports.ts";
import type { StoreClient } from "../store/store-client.ts";

/** Receives the nodes' reports of their local volumes. */
export class VolumeCopiesApi {
  readonly #store: StoreClient;

  constructor(store: StoreClient) {
    this.#store = store;
  }

  report(request: ReportCopiesRequest, nodeId: string): Promise<Outcome<ReportCopiesResponse>> {
    return this.#store.write((transaction) => reportCopies(request, transaction, nodeId));
  }
}
