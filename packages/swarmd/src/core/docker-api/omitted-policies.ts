// Policies are labels, and Docker's API replaces all labels in an update. Ansible and the SDKs send only those that
// their caller has given, which would erase policies that the caller has never heard of.

import type { Finding } from "@swarmkit/proto/types";
import { labelPrefix } from "@swarmkit/spec/labels";
import { isPolicySet, type Labeled, policyTables } from "@swarmkit/spec/policies";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";

const policies = Object.values(policyTables).flat();

export function isDockerCli(userAgent: string | undefined): boolean {
  return userAgent?.startsWith("Docker-Client/") ?? false;
}

/** Keeps the project's labels that an update omits. An empty value removes a policy. */
export function keepOmittedPolicies<Spec extends Labeled>(
  posted: Spec,
  stored: Labeled,
  userAgent: string | undefined,
): Outcome<{ readonly spec: Spec; readonly warnings: readonly string[] }> {
  const given = posted.annotations.labels;
  const omitted = Object.entries(stored.annotations.labels).filter(
    ([key]) => key.startsWith(labelPrefix) && !Object.hasOwn(given, key),
  );
  const names = omitted.map(([key]) => key);
  // The Docker CLI omits a label only for `--label-rm` or a Compose file without it, and it prints warnings.
  if (isDockerCli(userAgent)) {
    const warnings = names.length > 0 ? [`This update removes ${names.join(", ")}`] : [];
    return succeed({ spec: posted, warnings });
  }
  // The caller may mean to revoke it, so neither keeping nor removing it is safe.
  const grant = policies.find(
    (it) => it.grantsAccess && isPolicySet(it, stored) && !Object.hasOwn(given, it.label),
  );
  if (grant !== undefined)
    return refuse(
      "invalid-argument",
      `the update omits label ${grant.label}, which grants access: send its current value to keep it, or an empty value to remove it`,
    );
  const named = Object.entries(given).filter(
    ([key, text]) => text !== "" || !isPolicy(key) || stored.annotations.labels[key] === "",
  );
  const labels = Object.fromEntries([...named, ...omitted]);
  // The other labels are markers, which an empty value does not remove.
  const kept = names.filter(isPolicy).join(", ");
  const remedy = "to remove a policy, send its label with an empty value";
  return succeed({
    spec: { ...posted, annotations: { ...posted.annotations, labels } },
    warnings: kept === "" ? [] : [`This update keeps ${kept}; ${remedy}`],
  });
}

/** Ansible's `labels_to_remove` sends the same request as a repeated partial update, so it cannot be refused. */
export function warnOfKeptLabels(node: string, posted: Labeled, kept: Labeled): readonly Finding[] {
  const given = posted.annotations.labels;
  const names = Object.keys(kept.annotations.labels).filter((key) => !Object.hasOwn(given, key));
  if (names.length === 0) return [];
  const reason = `node ${node} keeps ${names.join(", ")}, which an update omitted`;
  const remedy = `to remove a label, run 'docker node update --label-rm LABEL ${node}'`;
  return [{ code: "label-kept", severity: "warning", subject: node, reason, remedy }];
}

function isPolicy(key: string): boolean {
  return policies.some(({ label }) => label === key);
}
