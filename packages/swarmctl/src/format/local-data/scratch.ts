import { mountRolesPolicy } from "@swarmkit/spec/data-policies";

/** Returns the note about the services' unmarked scratch space, or an empty string. */
export function describeScratch(
  services: readonly { readonly name: string; readonly paths: readonly string[] }[],
): readonly { readonly kind: "note"; readonly text: string }[] {
  const items = new Set(
    services.flatMap(({ name, paths }) => paths.map((it) => `${it} (${name})`)),
  );
  if (items.size === 0) return [];
  return [
    {
      kind: "note",
      text: `these host paths are treated as scratch space, so moves and backups leave their files behind: ${[...items].join(", ")}. Keep data elsewhere, or confirm this with '${mountRolesPolicy.label}: TARGET=scratch' in deploy.labels`,
    },
  ];
}
