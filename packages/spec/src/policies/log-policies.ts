// The swarm's limits on task logs.
import type { LogLimits } from "@swarmkit/proto/types";
import { fromDuration } from "../duration.ts";
import { parseBytes } from "../parse/bytes.ts";
import { parseDurationWithDays } from "../parse/duration.ts";
import { accept, refuse } from "../parse/parsed.ts";
import { definePolicy, type Labeled, type Policy, type PolicyType, readPolicy } from "./policy.ts";
import { durationType } from "./types.ts";

const mebibyte = 2 ** 20;
const dayMs = 24 * 60 * 60_000;

/** Bytes. `zero` is the word for the value 0. */
function sizeType(zero: string): PolicyType<number> {
  return {
    placeholder: `size|${zero}`,
    choices: [zero],
    parse: (text) => {
      if (text.toLowerCase() === zero) return accept(0);
      const parsed = parseBytes(text);
      if (!parsed.ok) return refuse(parsed.why, `${parsed.remedy}, or ${zero}`);
      if (parsed.value >= mebibyte) return parsed;
      return refuse("it is too small", `use at least 1m, or ${zero}`);
    },
    format: (bytes) => (bytes === 0 ? zero : `${bytes / mebibyte}MiB`),
  };
}

const retentionType: PolicyType<number> = {
  placeholder: "duration",
  parse: (text) => {
    const parsed = parseDurationWithDays(text);
    if (!parsed.ok) return parsed;
    const spanMs = Math.floor(fromDuration(parsed.value));
    return spanMs >= 60_000 ? accept(spanMs) : refuse("it is too short", "use at least 1m");
  },
  format: (spanMs) => (spanMs % dayMs === 0 ? `${spanMs / dayMs}d` : durationType.format(spanMs)),
};

const maxSizePolicy: Policy<number> = definePolicy({
  name: "log-max-size",
  title: "Log Size Per Task",
  summary:
    "rotate the log of each new task within this size, unless its service or engine sets max-size (default 100MiB)",
  type: sizeType("unlimited"),
  default: 100 * mebibyte,
});

const archiveSizePolicy: Policy<number> = definePolicy({
  name: "log-archive-size",
  title: "Log Archive Size",
  summary: "disk space on each node for the compressed logs of removed tasks (default 1GiB)",
  type: sizeType("none"),
  default: 1024 * mebibyte,
});

const retentionPolicy: Policy<number> = definePolicy({
  name: "log-retention",
  title: "Log Retention",
  summary: "how long nodes keep the log of a removed task (default 14d)",
  type: retentionType,
  default: 14 * dayMs,
});

export const logPolicies: readonly Policy[] = [archiveSizePolicy, maxSizePolicy, retentionPolicy];

/** Without a cluster spec, returns the defaults. */
export function readLogLimits(spec: Labeled = { annotations: { labels: {} } }): LogLimits {
  return {
    taskBytesMax: readPolicy(maxSizePolicy, spec),
    archiveBytesMax: readPolicy(archiveSizePolicy, spec),
    retentionMs: readPolicy(retentionPolicy, spec),
  };
}
