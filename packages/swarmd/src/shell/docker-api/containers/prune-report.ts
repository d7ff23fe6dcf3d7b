/** An engine's prune response. Empty lists are null. */
export interface PruneReport {
  readonly ImagesDeleted?: readonly object[] | null;
  readonly VolumesDeleted?: readonly string[] | null;
  readonly SpaceReclaimed: number;
}
