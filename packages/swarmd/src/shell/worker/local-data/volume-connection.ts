// Serves the managers' requests for local volumes. To the agent each looks like a request to the engine.

import { PassThrough, Readable } from "node:stream";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import { readVolumeQuery, type VolumeOperation } from "../../../core/local-data/volume-request.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { drained } from "../../grpc/drained.ts";
import type { ExchangeTarget, TargetConnection } from "../agent/exchange-target.ts";
import type { LocalVolumes, VolumeRequest } from "./local-volumes.ts";
import { VolumeError } from "./volume-error.ts";
import { handlers } from "./volume-handlers.ts";

type ReceivedRequest = Omit<VolumeRequest<VolumeOperation>, "body" | "query"> & {
  readonly query: URLSearchParams;
  /** Throws if the volume only stands in for another. */
  readonly checkFilled?: ((name: string) => Promise<void>) | undefined;
};

type VolumeResponse = Awaited<TargetConnection["response"]>;

interface TargetOptions
  extends Pick<ReceivedRequest, "checkFilled" | "links" | "openRepository" | "signal"> {
  readonly log: Logger;
}

/** These neither read nor replace the volume's files. */
const operationsWithoutFiles: readonly VolumeOperation[] = [
  "inspect",
  "listeners",
  "report",
  "restore",
  "unstage",
];

export function volumeTarget(volumes: LocalVolumes, options: TargetOptions): ExchangeTarget {
  const { checkFilled, links, log, openRepository, signal: stopping } = options;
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
      const request = { volumes, name, query, signal, openRepository, links, checkFilled };
      return new VolumeConnection(volumeOperation, request);
    },
  };
}

export class VolumeConnection implements TargetConnection {
  readonly response: Promise<VolumeResponse>;
  readonly #body = new PassThrough();
  readonly #signal: AbortSignal;

  constructor(operation: VolumeOperation, request: ReceivedRequest) {
    this.#signal = request.signal;
    this.#body.on("error", () => undefined);
    // An interrupted body must not look like a complete one.
    request.signal.addEventListener("abort", () => this.#body.destroy(), { once: true });
    this.response = serve(operation, request, this.#body).catch((error: unknown) =>
      toResponse(error instanceof VolumeError ? error.status : 500, { message: messageOf(error) }),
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

async function serve<Name extends VolumeOperation>(
  operation: Name,
  request: ReceivedRequest,
  body: Readable,
): Promise<VolumeResponse> {
  const query = readVolumeQuery(operation, (parameter) => request.query.getAll(parameter));
  if (!query.ok) throw new VolumeError(400, query.message);
  if (!operationsWithoutFiles.includes(operation)) await request.checkFilled?.(request.name);
  const reply = await handlers[operation]({ ...request, query: query.value, body });
  return toResponse(200, reply ?? {});
}

function toResponse(status: number, reply: object): VolumeResponse {
  const isStream = (it: object): it is AsyncIterable<unknown> => Symbol.asyncIterator in it;
  const chunks = isStream(reply) ? reply : [Buffer.from(JSON.stringify(reply))];
  return { status, headers: {}, output: Readable.from(chunks, { objectMode: false }) };
}
