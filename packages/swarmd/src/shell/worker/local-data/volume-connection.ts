// Serves the managers' requests for local volumes. To the agent each looks like a request to the engine.

import { PassThrough, Readable } from "node:stream";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import type { VolumeOperation } from "../../../core/local-data/volume-request.ts";
import type { Logger } from "../../base/log.ts";
import type { OpenRepository } from "../../base/tree-repository.ts";
import type { DirectLinks } from "../../grpc/direct-links.ts";
import { drained } from "../../grpc/drained.ts";
import type { ExchangeTarget, TargetConnection } from "../agent/exchange-target.ts";
import { setWitness } from "./host-paths.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { freeze, handover, inspect, track } from "./marker-requests.ts";
import { checkInert, renewScratch } from "./scratch-requests.ts";
import { exportVolume, importVolume, restoreVolume } from "./volume-archives.ts";
import * as checks from "./volume-checks.ts";
import { VolumeError } from "./volume-error.ts";
import { probe } from "./volume-link.ts";
import { jsonReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";
import { snapshot } from "./volume-snapshot.ts";
import * as sync from "./volume-sync.ts";
import { saveTree } from "./volume-trees.ts";

const handlers: Readonly<
  Record<VolumeOperation, (request: VolumeRequest) => Promise<VolumeReply>>
> = {
  export: exportVolume,
  import: importVolume,
  measure: sync.measure,
  stage: sync.stage,
  unstage: sync.unstage,
  checkpoint: sync.checkpoint,
  changes: sync.listChanges,
  invalidate: sync.invalidate,
  probe,
  send: sync.send,
  receive: sync.receive,
  progress: sync.progress,
  digest: sync.digest,
  hash: checks.hash,
  verify: checks.verify,
  manifest: checks.listManifest,
  repair: checks.repair,
  activate: sync.activate,
  inspect,
  track,
  freeze,
  handover,
  snapshot,
  save: saveTree,
  restore: restoreVolume,
  scratch: renewScratch,
  inert: checkInert,
  witness: async ({ volumes, name, query, signal }) => {
    await setWitness(await volumes.locateData(name, signal), query.get("token") ?? "", signal);
    return jsonReply({});
  },
  unused: ({ volumes, name, signal }) =>
    volumes.checkUnused(name, "any", signal).then(() => jsonReply({})),
};

type VolumeResponse = Awaited<TargetConnection["response"]>;

export function volumeTarget(
  volumes: LocalVolumes,
  log: Logger,
  stopping: AbortSignal,
  openRepository?: OpenRepository,
  links?: DirectLinks,
): ExchangeTarget {
  // A paused container must not wait for a manager.
  const resumed = volumes.resumeInterrupted(stopping).catch(() => volumes.keepResuming(stopping));
  return {
    // No transfer outlives swarmd, so the partial copies from before its start are useless.
    prepare: () =>
      resumed
        .then(() => volumes.unstage(undefined))
        .catch((error: unknown) => {
          log.warn("cannot remove the partial copies of interrupted transfers", {
            error: String(error),
          });
        }),
    connect(head, signal) {
      const action = readEngineRequest(head.method, head.path);
      if (!action.ok || action.value.volumeOperation === undefined) return undefined;
      const { path, target: name, volumeOperation } = action.value;
      const query = new URLSearchParams(path.split("?")[1]);
      return new VolumeConnection(volumeOperation, {
        volumes,
        name,
        query,
        signal,
        openRepository,
        links,
      });
    },
  };
}

export class VolumeConnection implements TargetConnection {
  readonly response: Promise<VolumeResponse>;
  readonly #body = new PassThrough();
  readonly #signal: AbortSignal;

  constructor(operation: VolumeOperation, request: Omit<VolumeRequest, "body">) {
    this.#signal = request.signal;
    this.#body.on("error", () => undefined);
    // An interrupted body must not look like a complete one.
    request.signal.addEventListener("abort", () => this.#body.destroy(), { once: true });
    this.response = handlers[operation]({ ...request, body: this.#body }).then(
      (reply) => toResponse(200, reply),
      (error: unknown) => {
        const message = error instanceof Error ? error.message : String(error);
        return toResponse(
          error instanceof VolumeError ? error.status : 500,
          jsonReply({ message }),
        );
      },
    );
  }

  async write(data: Uint8Array): Promise<void> {
    if (this.#body.destroyed || this.#body.writableEnded) return;
    this.#body.write(data);
    await drained(this.#body, this.#signal);
  }

  async end(): Promise<void> {
    this.#body.end();
  }
}

function toResponse(status: number, reply: VolumeReply): VolumeResponse {
  return { status, headers: {}, output: Readable.from(reply, { objectMode: false }) };
}
