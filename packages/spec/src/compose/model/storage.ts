// The top-level volumes, secrets and configs of a Compose file.
import { type Pairs, pairs } from "../shape/dictionary.ts";
import { withWritten } from "../shape/origin.ts";
import { record } from "../shape/record.ts";
import { text } from "../shape/scalars.ts";
import { type Reading, type Shape, withUnused } from "../shape/shape.ts";
import { resolveMountSource } from "../source/paths.ts";
import type { Tree } from "../source/tree.ts";
import { path } from "./common.ts";
import { type External, external, finishExternal } from "./external.ts";

export interface ComposeVolume {
  /** The name in the swarm or on the nodes. */
  readonly name?: string;
  readonly driver?: string;
  readonly driver_opts?: Pairs;
  readonly external?: External;
  readonly labels?: Pairs;
}

export const volume: Shape<ComposeVolume> = record<ComposeVolume>(
  { name: text, driver: text, driver_opts: pairs, external, labels: pairs },
  {
    finish: (value, tree, reading) => finishExternal(resolveDevice(value, reading), tree, reading),
  },
);

export function findBindDevice({
  driver = "local",
  driver_opts: options,
}: ComposeVolume): string | undefined {
  const isBind = driver === "local" && options?.get("o")?.split(",").includes("bind") === true;
  return isBind ? options.get("device") : undefined;
}

/** Resolves the `device` of a local-driver bind volume like any other path. */
function resolveDevice(value: ComposeVolume, { folder, home }: Reading): ComposeVolume {
  const device = findBindDevice(value);
  if (device === undefined) return value;
  const options = new Map(value.driver_opts).set(
    "device",
    resolveMountSource(folder, device, home),
  );
  return { ...value, driver_opts: withWritten({}, options, ["device", device]) };
}

/** A secret or a config. */
export interface ComposeData {
  /** The name in the swarm. */
  readonly name?: string;
  readonly file?: string;
  /** The name of the environment variable that contains the data. */
  readonly environment?: string;
  readonly content?: string;
  readonly external?: External;
  readonly labels?: Pairs;
  readonly driver?: string;
  readonly driver_opts?: Pairs;
  readonly template_driver?: string;
}

const data: Shape<ComposeData> = record<ComposeData>(
  {
    name: text,
    file: path,
    environment: text,
    content: text,
    external,
    labels: pairs,
    driver: text,
    driver_opts: pairs,
    template_driver: text,
  },
  { finish: finishData },
);

export const secret: Shape<ComposeData> = data;
export const config: Shape<ComposeData> = withUnused(
  data,
  ["driver", "driver_opts"],
  "only secrets have drivers",
);

function finishData(value: ComposeData, tree: Tree, reading: Reading): ComposeData | undefined {
  const sources = ["file", "environment", "content", "driver"].filter((key) => key in value);
  if (sources.length > 1) {
    reading.problems.refuse(tree.place, {
      what: `${reading.path} cannot be used`,
      why: `it sets ${sources.join(" and ")}, but only one data source is allowed`,
      remedy: "remove all but one",
    });
    return undefined;
  }
  return finishExternal(value, tree, reading);
}
