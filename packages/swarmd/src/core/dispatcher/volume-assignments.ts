import type {
  Assignment,
  Volume,
  VolumeAssignment,
  VolumePublishStatus,
} from "@swarmkit/proto/types";
import type { ReadView } from "../store/types.ts";
import type { Dependencies } from "./dependencies.ts";

/** The volume changes to send to a node. */
interface VolumeChanges {
  /** Volumes to mount, each preceded by its secrets. */
  readonly given: readonly Assignment[];
  /** Volumes to release, followed by the secrets that are no longer needed. */
  readonly withdrawn: readonly Assignment[];
}

/**
 * Tracks the volumes assigned on one stream. A volume is assigned once the plugin has published it to the node. Its
 * release is requested even if this stream never assigned it, because a reconnecting agent may still have it mounted,
 * and unpublishing waits for the agent's confirmation.
 */
export class VolumeAssignments {
  readonly #nodeId: string;
  readonly #dependencies: Dependencies;
  readonly #held = new Map<string, VolumeAssignment>();
  readonly #withdrawn = new Set<string>();
  readonly #noted = new Set<string>();

  constructor(nodeId: string, dependencies: Dependencies) {
    this.#nodeId = nodeId;
    this.#dependencies = dependencies;
  }

  get notedCount(): number {
    return this.#noted.size;
  }

  note(volumeId: string): void {
    this.#noted.add(volumeId);
  }

  takeChanges(view: ReadView): VolumeChanges {
    const changes = [...this.#noted].sort().map((id) => {
      const volume = view.get("volume", id);
      const status = volume?.publishStatus.find(({ nodeId }) => nodeId === this.#nodeId);
      const assignment = volume && status && toAssignment(volume, status);
      return { id, state: status?.state, assignment };
    });
    this.#noted.clear();
    const isGiven = ({ state }: (typeof changes)[number]): boolean => state === "PUBLISHED";
    // Assign before withdrawing, so that a secret that moves between volumes is not removed.
    const given = changes.filter(isGiven).flatMap(({ assignment }) => this.#give(assignment, view));
    const withdrawn = changes
      .filter((change) => !isGiven(change))
      .flatMap(({ id, state, assignment }) =>
        this.#withdraw(id, state === "PENDING_NODE_UNPUBLISH" ? assignment : undefined),
      );
    return { given, withdrawn };
  }

  #give(volume: VolumeAssignment | undefined, view: ReadView): readonly Assignment[] {
    if (volume === undefined || this.#held.has(volume.id)) return [];
    this.#held.set(volume.id, volume);
    this.#withdrawn.delete(volume.id);
    const references = volume.secrets.map(
      ({ secret }) => ({ table: "secret", id: secret }) as const,
    );
    return [...this.#dependencies.take(volume.id, references, view), { volume }];
  }

  /** `asked` is set if the volume is waiting for the node to confirm its release. */
  #withdraw(id: string, asked: VolumeAssignment | undefined): readonly Assignment[] {
    const volume = this.#held.get(id) ?? (this.#withdrawn.has(id) ? undefined : asked);
    this.#held.delete(id);
    if (asked === undefined) this.#withdrawn.delete(id);
    else this.#withdrawn.add(id);
    if (volume === undefined) return [];
    return [{ volume }, ...this.#dependencies.release(id)];
  }
}

function toAssignment(
  { id, spec, volumeInfo }: Volume,
  { publishContext }: VolumePublishStatus,
): VolumeAssignment {
  return {
    id,
    volumeId: volumeInfo?.volumeId ?? "",
    driver: spec.driver,
    volumeContext: volumeInfo?.volumeContext ?? {},
    publishContext,
    accessMode: spec.accessMode,
    secrets: spec.secrets,
  };
}
