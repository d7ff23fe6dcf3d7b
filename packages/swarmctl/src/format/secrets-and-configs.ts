import type { Annotations, Config, Meta, Secret } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { detail, formatDetails, mapDetails } from "./details.ts";
import { toPrintableLines } from "./printable.ts";
import type { Table, TableLayout } from "./table.ts";
import { formatAgo, formatTimestamp, newestFirst } from "./time.ts";

/** Wider padding than in other lists, as in Go SwarmKit. */
const layout: TableLayout = { cellWidthMin: 0, padding: 4 };

interface Created {
  readonly id: string;
  readonly meta: Meta;
}

interface Described extends Created {
  readonly spec: { readonly annotations: Annotations };
}

/** Sorts objects newest first. */
export function sortNewestFirst<T extends Created>(objects: readonly T[]): readonly T[] {
  return [...objects].sort(
    (left, right) => newestFirst(left, right) || compareText(left.id, right.id),
  );
}

export function toSecretTable(secrets: readonly Secret[], nowMs: number): Table {
  const rows = secrets.map(({ id, spec, meta }) => [
    id,
    spec.annotations.name,
    spec.driver?.name ?? "",
    formatAgo(meta.createdAt, nowMs),
  ]);
  return { columns: ["ID", "Name", "Driver", "Created"], rows, layout };
}

export function toConfigTable(configs: readonly Config[], nowMs: number): Table {
  const rows = configs.map(({ id, spec, meta }) => [
    id,
    spec.annotations.name,
    formatAgo(meta.createdAt, nowMs),
  ]);
  return { columns: ["ID", "Name", "Created"], rows, layout };
}

/** Omits the data, which managers never return. */
export function formatSecret(secret: Secret): string {
  return formatDescription(secret, secret.spec.driver?.name ?? "");
}

export function formatConfig(config: Config): string {
  const payload = toPrintableLines(new TextDecoder().decode(config.spec.data));
  const lineEnd = payload.endsWith("\n") ? "" : "\n";
  return `${formatDescription(config, "")}Payload:\n\n${payload}${lineEnd}`;
}

function formatDescription({ id, meta, spec }: Described, driver: string): string {
  return formatDetails([
    ...detail(0, "ID", id),
    ...detail(0, "Name", spec.annotations.name),
    ...mapDetails("Labels", spec.annotations.labels),
    ...detail(0, "Driver", driver),
    ...detail(0, "Created", formatTimestamp(meta.createdAt)),
  ]);
}
