// Formats the audit log, and says how complete it is.
import type { AuditEntry, AuditSource } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { toPrintable } from "./printable.ts";
import { shortenId, type Table } from "./table.ts";
import { formatSecond } from "./time.ts";

export function toAuditTable(entries: readonly AuditEntry[], showsWholeKeys: boolean): Table {
  return {
    columns: [
      "Time",
      "User",
      "Type",
      "Request",
      "Kind",
      "Name",
      "Stack",
      "Result",
      "Fields",
      "Count",
      "Address",
      "Key",
      "Manager",
    ],
    rows: entries.map((entry) => [
      formatSecond(entry.timeMs),
      entry.user,
      entry.type,
      entry.request,
      entry.kind,
      entry.name,
      entry.stack,
      entry.result,
      entry.fields.join(", "),
      String(entry.count),
      entry.address,
      showsWholeKeys ? entry.keyId : shortenId(entry.keyId),
      entry.manager,
    ]),
    spares: ["Manager", "Key", "Kind", "Stack", "Type", "Count", "Address", "Fields"],
  };
}

/** Returns one line for each manager that answered, and one for each manager that has lost entries. */
export function formatCoverage(
  sources: readonly AuditSource[],
  lost: readonly AuditEntry[],
): string {
  const notes = sources
    .filter(({ problem }) => problem === "")
    .sort((left, right) => compareText(left.manager, right.manager))
    .map(({ failuresSinceMs, manager, successesSinceMs }) => {
      if (successesSinceMs === 0) return `Note: the log of ${manager} is empty`;
      const [since, failuresSince] = [successesSinceMs, failuresSinceMs].map(formatSecond);
      const failures =
        since === failuresSince ? "" : `, and for failed requests from ${failuresSince}`;
      return `Note: the oldest entry of ${manager} is from ${since}${failures}`;
    });
  const warnings = [...Map.groupBy(lost, ({ manager }) => manager)].map(([manager, entries]) => {
    const count = entries.reduce((sum, entry) => sum + entry.count, 0);
    const what = count === 1 ? "1 entry" : `${count} entries`;
    const time = formatSecond(entries.at(-1)?.timeMs ?? 0);
    return `Warning: ${manager} lost ${what} up to ${time}, because of too many requests, a full disk or a crash`;
  });
  return [...notes, ...warnings].map((line) => `${toPrintable(line)}\n`).join("");
}
