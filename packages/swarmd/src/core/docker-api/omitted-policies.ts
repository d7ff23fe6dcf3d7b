// Policies are labels, and Docker's API replaces all labels in an update. Ansible and the SDKs send only those that
// their caller has given, which would erase policies that the caller has never heard of.
import { labelPrefix } from "@swarmkit/spec/labels";
import { type Labeled, policyTables } from "@swarmkit/spec/policies";

const policyLabels = new Set(
  Object.values(policyTables).flatMap((all) => all.map(({ label }) => label)),
);

/** The Docker CLI omits a label only for `--label-rm` or a Compose file without it, and it prints warnings. */
export function removesByOmission(userAgent: string | undefined): boolean {
  return userAgent?.startsWith("Docker-Client/") ?? false;
}

/** Keeps the project's labels that an update omits. An empty value removes a policy. */
export function keepOmittedPolicies<Spec extends Labeled>(
  posted: Spec,
  stored: Labeled,
  userAgent: string | undefined,
): { readonly spec: Spec; readonly warnings: readonly string[] } {
  const given = posted.annotations.labels;
  const omitted = Object.entries(stored.annotations.labels).filter(
    ([key]) => key.startsWith(labelPrefix) && !Object.hasOwn(given, key),
  );
  const names = omitted.map(([key]) => key).join(", ");
  const warn = (text: string): readonly string[] => (omitted.length > 0 ? [text] : []);
  if (removesByOmission(userAgent))
    return { spec: posted, warnings: warn(`This update removes ${names}`) };
  const named = Object.entries(given).filter(
    ([key, text]) => text !== "" || !policyLabels.has(key) || stored.annotations.labels[key] === "",
  );
  const labels = Object.fromEntries([...named, ...omitted]);
  return {
    spec: { ...posted, annotations: { ...posted.annotations, labels } },
    warnings: warn(
      `This update keeps ${names}; to remove a policy, send its label with an empty value`,
    ),
  };
}
