// Compares the copies of an image that engines report. Each engine has its own table of image names.

/** The fields of an engine's `inspect` response that swarmd reads. */
export interface InspectedImage {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly Created?: string;
  readonly Architecture?: string;
  readonly Config?: Readonly<Record<string, unknown>> | null;
  readonly RootFS?: { readonly Layers?: readonly string[] };
  readonly Metadata?: { readonly LastTagTime?: string };
}

/** What keeps an image on one engine. */
export interface ImageUse {
  readonly hasContainers: boolean;
  readonly hasRunningContainers: boolean;
  readonly hasChildren: boolean;
}

/** The settings that a container takes from its image. */
const settings = [
  "Cmd",
  "Entrypoint",
  "Env",
  "ExposedPorts",
  "Healthcheck",
  "Labels",
  "StopSignal",
  "User",
  "Volumes",
  "WorkingDir",
];

/** IDs are not enough: they differ between architectures, and between Docker's two image stores. */
export function isSameImage(left: InspectedImage, right: InspectedImage): boolean {
  if (left.Id === right.Id) return true;
  const digests = digestsOf(left);
  if (digestsOf(right).some((digest) => digests.includes(digest))) return true;
  return left.RootFS?.Layers !== undefined && contentOf(left) === contentOf(right);
}

function digestsOf({ RepoDigests }: InspectedImage): readonly string[] {
  return (RepoDigests ?? []).map((reference) => reference.replace(/^.*@/, ""));
}

/** Engines write an empty setting in different ways. */
function contentOf({ Architecture, Config, RootFS }: InspectedImage): string {
  const values = settings.map((key) =>
    JSON.stringify(Config?.[key] || null).replace(/^(\[\]|\{\})$/, "null"),
  );
  return JSON.stringify([Architecture, RootFS?.Layers, values]);
}

/** Whether the reference is the image's ID or a prefix of it, rather than a name. */
export function isIdOf(reference: string, { Id }: InspectedImage): boolean {
  return Id.startsWith(reference) || Id.startsWith(`sha256:${reference}`);
}

/** Predicts whether an engine refuses to remove its copy. */
export function isRemovalRefused(
  { isForced, reference }: { readonly reference: string; readonly isForced: boolean },
  image: InspectedImage,
  use: ImageUse,
): boolean {
  const names = [...(image.RepoTags ?? []), ...(image.RepoDigests ?? [])];
  const repositories = new Set(names.map((name) => name.replace(/@.*$|:[^:/]*$/, "")));
  const hasOneName = (image.RepoTags ?? []).length <= 1 && repositories.size <= 1;
  if (!isIdOf(reference, image)) return !isForced && hasOneName && use.hasContainers;
  if (use.hasRunningContainers || use.hasChildren) return true;
  return !isForced && (use.hasContainers || !hasOneName);
}
