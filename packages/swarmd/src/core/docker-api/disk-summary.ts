// The totals per object type that `system/df` has from API 1.52 on.

export interface DiskUsage {
  readonly LayersSize: number;
  readonly Images: readonly Sizes<"Size" | "SharedSize" | "Containers">[];
  readonly Containers: readonly (Sizes<"SizeRw"> & { readonly State?: string })[];
  readonly Volumes: readonly { readonly UsageData?: Sizes<"Size" | "RefCount"> | null }[];
  readonly BuildCache: readonly (Sizes<"Size"> & Partial<Record<"InUse" | "Shared", boolean>>)[];
}

/** A size is -1 if the engine has not computed it. */
type Sizes<Key extends string> = Readonly<Partial<Record<Key, number>>>;

const activeStates: ReadonlySet<string> = new Set(["running", "paused", "restarting"]);

/** `isVerbose` includes the objects themselves. */
export function summarizeDiskUsage(usage: DiskUsage, isVerbose: boolean): object {
  const summarize = <Item>(
    items: readonly Item[],
    isActive: (item: Item) => boolean,
    sizeOf: (item: Item) => number,
  ): object => {
    const total = (some: readonly Item[]): number =>
      some.reduce((bytes, item) => bytes + Math.max(0, sizeOf(item)), 0);
    const unused = items.filter((item) => !isActive(item));
    return {
      ActiveCount: items.length - unused.length,
      TotalCount: items.length,
      Reclaimable: total(unused),
      TotalSize: total(items),
      ...(isVerbose && { Items: items }),
    };
  };
  const images = summarize(
    usage.Images,
    ({ Containers = 0 }) => Containers !== 0,
    ({ SharedSize = 0, Size = 0 }) => Size - Math.max(0, SharedSize),
  );
  return {
    ImageUsage: { ...images, TotalSize: usage.LayersSize },
    ContainerUsage: summarize(
      usage.Containers,
      ({ State = "" }) => activeStates.has(State),
      ({ SizeRw = 0 }) => SizeRw,
    ),
    VolumeUsage: summarize(
      usage.Volumes,
      ({ UsageData }) => (UsageData?.RefCount ?? 0) > 0,
      ({ UsageData }) => UsageData?.Size ?? 0,
    ),
    BuildCacheUsage: summarize(
      usage.BuildCache,
      ({ InUse = false }) => InUse,
      ({ Shared, Size = 0 }) => (Shared ? 0 : Size),
    ),
  };
}
