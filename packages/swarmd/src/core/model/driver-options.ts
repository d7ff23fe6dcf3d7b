// Engines and drivers repeat a volume's or log driver's options in their errors, passwords included.
import type { TaskSpec } from "@swarmkit/proto/types";

const hidden = "(hidden)";

/** Shorter values occur in ordinary words, which would become unreadable. */
const valueLengthMin = 4;
const sensitiveKey = /pass|pwd|secret|token|key|cred|auth/i;

/**
 * The local driver's errors are recognized by their form: it rewrites the options before it mounts, and a volume that
 * already exists on the node has options that no spec knows.
 */
const forms: readonly (readonly [RegExp, string])[] = [
  // `mount DEVICE:TARGET, flags: 0x1000, data: OPTIONS: CAUSE`; a message that was cut off has no cause.
  [/(failed to mount local volume): mount .*?(: [a-z][a-zA-Z /-]*)?$/s, "$1$2"],
  [/(error parsing mount device url|failed to unescape device URL): .*/s, "$1"],
  [/(\/\/)[^\s/@:]*:[^\s/]*@/g, `$1${hidden}@`],
];

/** An error of a task without the driver options that may hold credentials. */
export function hideDriverOptions(message: string, spec: TaskSpec): string {
  if (message === "") return message;
  const text = forms.reduce((rest, [form, kept]) => rest.replace(form, kept), message);
  return findSensitiveValues(spec)
    .sort((left, right) => right.length - left.length)
    .reduce((rest, value) => rest.replaceAll(value, hidden), text);
}

function findSensitiveValues({ container, logDriver }: TaskSpec): string[] {
  const drivers = (container?.mounts ?? []).map(({ volumeOptions }) => volumeOptions?.driverConfig);
  return [...drivers, logDriver]
    .flatMap((driver) => Object.entries(driver?.options ?? {}))
    .flatMap(([key, value]) => [
      ...(sensitiveKey.test(key) || /[=@]/.test(value) ? [value] : []),
      ...findSensitiveItems(value),
    ])
    .filter((value) => value.length >= valueLengthMin)
    .flatMap((value) => [value, JSON.stringify(value).slice(1, -1)]);
}

/** Values in a list such as `user=anna,pass=WORD`, or in the query of a URL. */
function findSensitiveItems(list: string): readonly string[] {
  return list.split(/[,;&?]/).flatMap((item) => {
    const equals = item.indexOf("=");
    return equals > 0 && sensitiveKey.test(item.slice(0, equals)) ? [item.slice(equals + 1)] : [];
  });
}
