// A checkout with old secrets or variables must not undo the changes that were made since. Findings never quote a value.

import type { SecretReference, ServiceSpec } from "@swarmkit/proto/types";
import {
  keepsProject,
  listSecretsBeyond,
  readSecretHistories,
  toSecretVersion,
} from "../deployments/replaced-secrets.ts";
import { formatShellLine } from "../parse/index.ts";
import { listMembers } from "../pods/members.ts";
import { stackOf } from "../stack/labels.ts";
import { withoutDigest } from "../stack/version-names.ts";
import {
  cachePerProposal,
  type Objection,
  type Objections,
  type Proposal,
  type ProposedService,
  type ProposedVariable,
} from "./proposal.ts";
import { nameRisk } from "./risks.ts";

export function findRevertedVariable(variable: ProposedVariable): Objections {
  const { author, name, stack, wasRemoved, wasReplaced } = variable;
  if (!wasReplaced) return undefined;
  const risk = nameRisk("revert", stack, name);
  // The checkout may have the only copy of the value.
  if (wasRemoved)
    return {
      reason: `variable ${name} was removed by ${author}, and would get an earlier value again`,
      remedy: "if the stack needs it, store it with 'swarmctl stack env set'",
      risk,
    };
  return {
    reason: `variable ${name} would return to a value that was replaced, most recently by ${author}`,
    remedy: adviseStored(name),
    risk,
  };
}

export function findClearedVariable({ isCleared, name, stack }: ProposedVariable): Objections {
  if (!isCleared) return undefined;
  return {
    reason: `variable ${name} is set in stack ${stack}, and would become empty`,
    remedy: adviseStored(name),
    risk: nameRisk("clear", stack, name),
  };
}

function adviseStored(name: string): string {
  return `to use the stored value, remove ${name} from your env file and your shell`;
}

/** Also covers the clients that send no variables, and the values that were never stored. */
export function findClearedEnvironment(service: ProposedService, proposal: Proposal): Objections {
  const { after, before, name } = service;
  const stack = stackOf({ spec: after });
  if (stack === undefined || before === undefined || !mayBeStale(service, proposal))
    return undefined;
  const old = listEnvironment(before.spec);
  const cleared = [...listEnvironment(after)].filter(
    ([key, { isEmpty }]) => isEmpty && old.get(key)?.isEmpty === false,
  );
  if (cleared.length === 0 || !keepsProject(proposal.state, after)) return undefined;
  return cleared.map(([, { variable }]) => ({
    reason: `${variable} is set in the environment of ${name}, and would become empty`,
    remedy: "set the variable that the Compose file takes it from",
    risk: nameRisk("clear", stack, variable),
  }));
}

function listEnvironment(
  spec: ServiceSpec,
): ReadonlyMap<string, { readonly variable: string; readonly isEmpty: boolean }> {
  const entries = listMembers(spec.task).flatMap(({ name, spec: { container } }) =>
    (container?.env ?? []).flatMap((entry) => {
      const end = entry.indexOf("=");
      const [variable, isEmpty] = [entry.slice(0, end), end === entry.length - 1];
      return end === -1 ? [] : [[`${name} ${variable}`, { variable, isEmpty }] as const];
    }),
  );
  return new Map(entries);
}

/** A rollback is a request for the earlier version, so it only gets a warning. */
export function findRevertedSecrets(service: ProposedService, proposal: Proposal): Objections {
  const { action, after, before } = service;
  const stack = stackOf({ spec: after });
  const isRollback = before !== undefined && (action === "rollback" || action === "restore");
  if (stack === undefined || !(isRollback || mayBeStale(service, proposal))) return undefined;
  const gained = listSecretsBeyond(after, before?.spec);
  if (gained.length === 0 || !keepsProject(proposal.state, after)) return undefined;
  const lost = listSecretsBeyond(before?.spec, after);
  return gained
    .filter((reference) => isReplaced(reference, lost, stack, proposal))
    .map(({ secretName }): Objection => {
      const name = withoutDigest(secretName);
      const reason = `secret ${name} ${isRollback ? "returns" : "would return"} to data that was replaced`;
      const update = formatShellLine(["swarmctl", "secret", "update", name]);
      if (isRollback) return { reason, remedy: `if that data has leaked, run '${update}' next` };
      return {
        reason,
        remedy:
          "put the current data in its file, or in its variable with 'swarmctl stack env set'",
        risk: nameRisk("revert", stack, `secret/${name}`),
      };
    });
}

/** A command for one service says what its user wants. A client without an intent may be deploying a stack. */
function mayBeStale({ action }: ProposedService, { facts, isDeployment }: Proposal): boolean {
  return (action === "write" || action === "stage") && (isDeployment || !facts.intent);
}

function isReplaced(
  { file, secretId, secretName }: SecretReference,
  lost: readonly SecretReference[],
  stack: string,
  proposal: Proposal,
): boolean {
  const spec =
    proposal.state.get("secret", secretId)?.spec ??
    proposal.createdFiles.secret.find(({ annotations }) => annotations.name === secretName);
  if (spec === undefined) return false;
  const { identity, series } = toSecretVersion(secretId, spec);
  const history = historiesOf(proposal, stack).find((it) => it.series === series);
  if (!history?.replaced.includes(identity)) return false;
  // After a rollback, the whole stack uses a replaced version again, and further services may join it.
  const used = usedBy(proposal, stack);
  const isUsed = (wanted: string): boolean =>
    used.some((it) => it.series === series && it.identity === wanted);
  const isSwapped = lost.some((it) => it.file?.name === file?.name);
  return isSwapped || !isUsed(identity) || isUsed(history.current);
}

const historiesOf = cachePerProposal(({ state }: Proposal, stack: string) =>
  readSecretHistories(state, stack),
);

const usedBy = cachePerProposal(({ state }: Proposal, stack: string) => {
  const services = state.find("service", { by: "all" }).filter((it) => stackOf(it) === stack);
  const references = services.flatMap(({ spec }) => spec.task.container?.secrets ?? []);
  return references.flatMap(({ secretId }) => {
    const spec = state.get("secret", secretId)?.spec;
    return spec ? toSecretVersion(secretId, spec) : [];
  });
});
