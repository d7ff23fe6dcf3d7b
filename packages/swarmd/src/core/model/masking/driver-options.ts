// Redacts driver options from task errors. Engines and drivers quote volume and log driver options in their errors,
// including passwords.
import type { TaskSpec } from "@swarmkit/proto/types";
import { listMembers } from "@swarmkit/spec/pods";

const hidden = "(hidden)";

/** Shorter values are not redacted, because they would also match parts of ordinary words. */
const valueLengthMin = 4;
const sensitiveKey = /pass|pwd|secret|token|key|cred|auth/i;

/**
 * The local volume driver's errors are matched by pattern. The driver rewrites its options before mounting, and a
 * volume that already exists on the node may have options that are not in any spec.
 */
const forms: readonly (readonly [RegExp, string])[] = [
  // Matches `mount DEVICE:TARGET, flags: 0x1000, data: OPTIONS: CAUSE`. A truncated message has no cause.
  [/(failed to mount local volume): mount .*?(: [a-z][a-zA-Z /-]*)?$/s, "$1$2"],
  [/(error parsing mount device url|failed to unescape device URL): .*/s, "$1"],
  [/(\/\/)[^\s/@:]*:[^\s/]*@/g, `$1${hidden}@`],
];

/** Returns a task's error message with any driver options that may contain credentials redacted. */
export function hideDriverOptions(message: string, spec: TaskSpec): string {
  if (message === "") return message;
  const text = forms.reduce((rest, [form, kept]) => rest.replace(form, kept), message);
  return listMembers(spec)
    .flatMap((member) => findSensitiveValues(member.spec))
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

/** Finds sensitive values in a list such as `user=anna,pass=WORD`, or in a URL's query string. */
function findSensitiveItems(list: string): readonly string[] {
  return list.split(/[,;&?]/).flatMap((item) => {
    const equals = item.indexOf("=");
    return equals > 0 && sensitiveKey.test(item.slice(0, equals)) ? [item.slice(equals + 1)] : [];
  });
}
