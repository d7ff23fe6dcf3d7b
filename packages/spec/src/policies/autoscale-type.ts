// The value of the autoscale policy: `min=2,max=10,cpu=70`, or `off`.
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import type { PolicyType } from "./policy.ts";
import { countType, durationType, parseCount } from "./types.ts";

export interface Autoscale {
  readonly min: number;
  readonly max: number;
  /** The target usage as a percentage of the reservation. 0 if the resource is not considered. */
  readonly cpu: number;
  readonly memory: number;
  /** How long usage must stay low before replicas are removed. */
  readonly stabilizationMs: number;
  /** How long a new task's usage is ignored. */
  readonly warmupMs: number;
}

const defaults: Autoscale = {
  min: 1,
  max: 0,
  cpu: 0,
  memory: 0,
  stabilizationMs: 300_000,
  warmupMs: 60_000,
};

/** The leader cannot fetch the usage of more tasks in one query. */
const autoscaledTasksMax = 20_000;
const percentMax = 10_000;
const spanMsMax = 3_600_000;
const example = "use a value such as min=2,max=10,cpu=70, or off";

const percentType: PolicyType<number> = {
  placeholder: "percent",
  parse: (text) => {
    const parsed = parseCount(text.replace(/%$/, ""), percentMax);
    return parsed.ok ? parsed : refuse("it is not a valid percentage", parsed.remedy);
  },
  format: String,
};

function spanType(spanMsMin: number): PolicyType<number> {
  return {
    ...durationType,
    parse: (text) => {
      const parsed = durationType.parse(text);
      if (!parsed.ok) return parsed;
      if (parsed.value >= spanMsMin && parsed.value <= spanMsMax)
        return accept(Math.round(parsed.value));
      return refuse("it is out of range", `use ${spanMsMin / 1000}s to 1h`);
    },
  };
}

/** CPU usage is a 30 s average. With shorter spans, a decision would use samples from before the previous one. */
const options: readonly (readonly [
  key: string,
  field: keyof Autoscale,
  type: PolicyType<number>,
])[] = [
  ["min", "min", countType(autoscaledTasksMax)],
  ["max", "max", countType(autoscaledTasksMax)],
  ["cpu", "cpu", percentType],
  ["memory", "memory", percentType],
  ["stabilization", "stabilizationMs", spanType(60_000)],
  ["warmup", "warmupMs", spanType(30_000)],
];

export const autoscaleType: PolicyType<Autoscale | "off"> = {
  placeholder: "options|off",
  choices: ["off"],
  parse: (text) => (text.trim().toLowerCase() === "off" ? accept("off") : parseOptions(text)),
  format: (value) =>
    value === "off"
      ? value
      : options
          .filter(([, field]) => field === "min" || value[field] !== defaults[field])
          .map(([key, field, type]) => `${key}=${type.format(value[field])}`)
          .join(","),
};

function parseOptions(text: string): Parsed<Autoscale> {
  const given: Partial<Record<keyof Autoscale, number>> = {};
  for (const pair of text.split(",")) {
    const [name = "", value, ...extra] = pair.split("=").map((part) => part.trim());
    if (value === undefined || extra.length > 0)
      return refuse("it is not a list of key=value pairs", example);
    const option = options.find(([key]) => key === name.toLowerCase());
    if (option === undefined) {
      return refuse(
        `option ${JSON.stringify(name)} is unknown`,
        `use ${options.map(([key]) => key).join(", ")}`,
      );
    }
    const [key, field, type] = option;
    if (field in given) return refuse(`${key} is given twice`, "remove one of them");
    const parsed = type.parse(value);
    if (!parsed.ok) return refuse(`${key}: ${parsed.why}`, parsed.remedy);
    given[field] = parsed.value;
  }
  return checkComplete({ ...defaults, ...given });
}

function checkComplete(value: Autoscale): Parsed<Autoscale> {
  if (value.max === 0) return refuse("max is missing", example);
  if (value.min > value.max) return refuse("min is greater than max", "lower min or raise max");
  if (value.cpu + value.memory > 0) return accept(value);
  return refuse("it has no target", "add cpu=PERCENT, memory=PERCENT or both");
}
