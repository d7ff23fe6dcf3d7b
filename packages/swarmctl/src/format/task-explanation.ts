import type { TaskExplanation } from "@swarmkit/spec/problems";
import { formatDetails, reasonDetails } from "./details.ts";
import { toPrintable } from "./printable.ts";

/** Formats an explanation as text. */
export function formatExplanation(
  name: string,
  { summary, reasons }: TaskExplanation,
  widthMax: number,
): string {
  const lines = reasonDetails("Why", reasons);
  return `${toPrintable(`Task ${name} ${summary}`)}\n${formatDetails(lines, widthMax)}`;
}
