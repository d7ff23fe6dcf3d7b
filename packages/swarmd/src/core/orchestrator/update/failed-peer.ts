// The services of a cluster usually get the same new version. Once it has failed on one, the others must not take it.
import type { Service } from "@swarmkit/proto/types";
import { hasUpdateFailed } from "@swarmkit/spec/problems";
import { toMs, wireTexts } from "@swarmkit/spec/text";
import type { Millis } from "../../lib/time.ts";
import type { ReadView } from "../../store/types.ts";
import { listSharers } from "../budget.ts";

/** An update that had failed before this one began is no part of the same release, and may be awaiting its fix. */
export function findFailedPeer(view: ReadView, service: Service, now: Millis): Service | undefined {
  const startedAt = service.updateStatus?.startedAt;
  if (startedAt === undefined) return undefined;
  const failed = listSharers(view, service).filter((peer) => {
    const isPaused = peer.updateStatus?.state === "PAUSED";
    const failedAt = toMs(isPaused ? peer.meta.updatedAt : peer.updateStatus?.startedAt);
    // An earlier leader's clock may have been ahead.
    return failedAt > toMs(startedAt) && failedAt <= now && hasUpdateFailed(peer, view);
  });
  // Peers that have given up in turn blame no task.
  return (
    failed.find((it) => wireTexts.parseFailedTask(it.updateStatus?.message ?? "")) ?? failed[0]
  );
}
