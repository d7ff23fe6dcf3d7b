import { formatRemedy } from "@swarmkit/spec/text";
import { breakLines } from "../../format/details.ts";
import { toPrintable } from "../../format/printable.ts";
import type { HostFacts } from "../facts/host-facts.ts";
import type { Finding } from "./finding.ts";

export interface HostReport {
  readonly hostname: string;
  /** Whether a problem prevents the host from working as a node. */
  readonly isBlocked: boolean;
  /** In the order in which to fix them. */
  readonly findings: readonly Finding[];
  /** The checks that this user lacks permission for. */
  readonly unseen: readonly string[];
}

/** Indentation that aligns text after a finding's number, and after the `Why:` label. */
const indent = " ".repeat(3);
const hangingIndent = " ".repeat(8);

export function formatReport(report: HostReport, facts: HostFacts, widthMax: number): string {
  const { findings, hostname, unseen } = report;
  const entries = findings.map(({ remedy, weight, what, why }, index) => {
    const lines = breakLines(toPrintable(why), widthMax - hangingIndent.length);
    return [
      `${index + 1}. ${toPrintable(what)} (${weight})`,
      `${indent}Why: ${lines.join(`\n${hangingIndent}`)}`,
      formatRemedy({ cause: `${what}: ${why}`, remedy }, indent),
    ].join("\n");
  });
  if (findings.length === 0) {
    const limit = unseen.length === 0 ? "" : ", as far as this user can check";
    entries.push(describeHealth(`${hostname} is healthy${limit}`, facts));
  }
  if (unseen.length > 0) {
    const text = `Not checked: ${unseen.join(", ")}. Run 'sudo swarmctl doctor' for a full check`;
    entries.push(...breakLines(text, widthMax));
  }
  return `${entries.join("\n")}\n`;
}

function describeHealth(judgement: string, { engineVersion, swarmdVersion }: HostFacts): string {
  const programs = [
    ...(swarmdVersion ? [`swarmd ${swarmdVersion}`] : []),
    ...(engineVersion === undefined ? [] : [`Docker ${engineVersion}`]),
  ];
  return toPrintable(`${judgement}: ${programs.join(", ")}`);
}
