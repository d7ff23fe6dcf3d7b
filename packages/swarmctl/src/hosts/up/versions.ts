/** Whether `after` is older than `before`. A prerelease such as 1.0.0-rc.1 is older than its release. */
export function isDowngrade(before: string | undefined, after: string | undefined): boolean {
  if (before === undefined || after === undefined) return false;
  const [[oldRelease, oldSuffix], [newRelease, newSuffix]] = [split(before), split(after)];
  const order =
    compare(newRelease, oldRelease) ||
    Number(newSuffix === "") - Number(oldSuffix === "") ||
    compare(newSuffix, oldSuffix);
  return order < 0;
}

function split(version: string): readonly [release: string, prerelease: string] {
  const [, release = "", prerelease = ""] = /^([^-~+]*)(?:[-~]([^+]*))?/.exec(version) ?? [];
  return [release, prerelease];
}

function compare(left: string, right: string): number {
  return left.localeCompare(right, "en", { numeric: true });
}

/** Formats `old -> new`. The two are equal if one build replaces another. */
export function formatVersionChange(before: string | undefined, after: string | undefined): string {
  const change = `${before ?? "unknown"} -> ${after ?? "unknown"}`;
  return isDowngrade(before, after) ? `${change} (downgrade)` : change;
}
