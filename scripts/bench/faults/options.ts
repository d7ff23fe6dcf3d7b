// The command-line options of the fault matrix.
import { falseAlarms } from "./false-alarms.ts";
import { type AddressRow, addressRows } from "./floating-ip/rows.ts";
import { type SiteRow, siteRows } from "./ha/rows.ts";
import { type System, systems } from "./orchestrator.ts";
import { rows } from "./rows.ts";
import { type SystemdRow, systemdRows } from "./systemd/rows.ts";
import type { Row } from "./trial.ts";

export interface FaultOptions {
  readonly rows: readonly Row[];
  /** The rows of examples/ha, which share one swarm. */
  readonly siteRows: readonly SiteRow[];
  readonly systemdRows: readonly SystemdRow[];
  readonly addressRows: readonly AddressRow[];
  readonly systems: readonly System[];
  readonly parallel: number;
}

const parallelDefault = 3;
const optionalRows = [falseAlarms, ...siteRows, ...addressRows, ...systemdRows];

export const faultFlags = {
  rows: { type: "string" },
  systems: { type: "string" },
  hold: { type: "string" },
  parallel: { type: "string" },
} as const;

export const faultUsage: string = `Options of faults, which runs only if selected with --only:
  --rows A,B        the rows to run (default: those on the next line):
                    ${rows.map(({ name }) => name).join(", ")}
                    ${optionalRows.map(({ name }) => name).join(", ")}
  --systems A,B     the systems to run (default ${systems.join(",")})
  --hold SECONDS    how long each fault or overload lasts (default: set by the row)
  --parallel N      rows to run at the same time (default ${parallelDefault})
`;

export function parseFaultOptions(
  values: Readonly<Partial<Record<keyof typeof faultFlags, string>>>,
): FaultOptions {
  const select = <Item>(
    flag: "rows" | "systems",
    items: readonly Item[],
    nameOf: (item: Item) => string,
  ): readonly Item[] | undefined =>
    values[flag]?.split(",").map((name) => {
      const found = items.find((item) => nameOf(item) === name);
      if (found !== undefined) return found;
      throw new Error(`--${flag} ${name}: choose from ${items.map(nameOf).join(", ")}`);
    });
  const count = (flag: "hold" | "parallel"): number | undefined => {
    const text = values[flag];
    if (text === undefined) return undefined;
    if (/^[1-9]\d{0,4}$/.test(text)) return Number(text);
    throw new Error(`--${flag} ${text}: must be an integer from 1 to 99999`);
  };
  const holdSeconds = count("hold");
  const selected = select("rows", [...rows, ...optionalRows], ({ name }) => name) ?? rows;
  if (selected.includes(falseAlarms) && selected.length > 1)
    throw new Error(`--rows ${falseAlarms.name}: its load would distort other rows; run it alone`);
  const held = selected.map((row) =>
    holdSeconds && row.holdSeconds !== 0 ? { ...row, holdSeconds } : row,
  );
  return {
    rows: held.filter((row) => "inject" in row),
    siteRows: held.filter((row) => "run" in row),
    addressRows: held.filter((row) => "afflict" in row),
    systemdRows: selected.filter((row) => "stop" in row),
    systems: select("systems", systems, String) ?? systems,
    parallel: count("parallel") ?? parallelDefault,
  };
}
