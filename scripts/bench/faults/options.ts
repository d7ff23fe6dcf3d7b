// The command-line options of the fault matrix.
import { falseAlarms } from "./false-alarms.ts";
import { type System, systems } from "./orchestrator.ts";
import { rows } from "./rows.ts";
import type { Row } from "./trial.ts";

export interface FaultOptions {
  readonly rows: readonly Row[];
  readonly systems: readonly System[];
  readonly parallel: number;
}

const parallelDefault = 3;

export const faultFlags = {
  rows: { type: "string" },
  systems: { type: "string" },
  hold: { type: "string" },
  parallel: { type: "string" },
} as const;

export const faultUsage: string = `Options of faults, which runs only if selected with --only:
  --rows A,B        the rows to run (default: all except ${falseAlarms.name}):
                    ${rows.map(({ name }) => name).join(", ")}
  --systems A,B     the systems to run (default ${systems.join(",")})
  --hold SECONDS    how long each fault, or ${falseAlarms.name}, lasts (default: set by the row)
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
  const selected = select("rows", [...rows, falseAlarms], ({ name }) => name) ?? rows;
  if (selected.includes(falseAlarms) && selected.length > 1)
    throw new Error(`--rows ${falseAlarms.name}: its load would distort other rows; run it alone`);
  return {
    rows: selected.map((row) =>
      holdSeconds && row.holdSeconds !== 0 ? { ...row, holdSeconds } : row,
    ),
    systems: select("systems", systems, String) ?? systems,
    parallel: count("parallel") ?? parallelDefault,
  };
}
