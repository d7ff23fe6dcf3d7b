// A deployment switches only its own services to a new version of a secret or config.

import type { Config, Secret, ServiceSpec } from "@swarmkit/proto/types";
import { nameSome } from "../parse/name-some.ts";
import { claimKey, claimRecords } from "../records/ownership.ts";
import { stackOf } from "../stack/labels.ts";
import { numberOf, seriesOf, versionPrefixLengthMax } from "../stack/version-names.ts";
import { findRecord } from "../swarm-state.ts";
import type { Objection, Objections, Proposal, ProposedService } from "./proposal.ts";

type Version = Parameters<typeof seriesOf>[0];

interface Borrowed {
  readonly kind: "config" | "secret";
  readonly used: Config | Secret;
  readonly spec: ServiceSpec;
}

/** A numbered version is left out, because a single command can ask for one on purpose. */
export function findOutdatedFiles({ after }: ProposedService, proposal: Proposal): Objections {
  if (proposal.isDeployment) return undefined;
  return listBorrowed(after, proposal).flatMap((it) => {
    const later = findLaterVersion(it, proposal);
    return later && numberOf(later) === 1 ? warnBorrower(it, later, proposal) : [];
  });
}

/** Also covers the services that the deployment does not change. */
export function findOutdatedByStack(stack: string, proposal: Proposal): Objections {
  if (!proposal.sees(stack)) return undefined;
  const uses = proposal.unconfinedSpecs
    .flatMap((spec) => listBorrowed(spec, proposal))
    .filter((it) => stackOf(it) === stack || stackOf(it.used) === stack);
  return [...Map.groupBy(uses, ({ used }) => used.id).values()].flatMap((users) => {
    const [first] = users;
    const later = first && findLaterVersion(first, proposal);
    if (first === undefined || later === undefined) return [];
    if (stackOf(first) === stack) return warnBorrower(first, later, proposal);
    const names = users.map((it) =>
      proposal.sees(stackOf(it)) ? it.spec.annotations.name : "services outside your stacks",
    );
    return {
      reason: `the old data of ${first.kind} ${seriesOf(first.used)} stays in use: this deployment does not update ${nameSome([...new Set(names)])}`,
      remedy: "switch those services to the new version before you revoke the old data",
    };
  });
}

function warnBorrower(
  { kind, spec, used }: Borrowed,
  later: Version,
  proposal: Proposal,
): Objection {
  const { name } = later.spec.annotations;
  const loan = claimKey({ kind, name, stack: stackOf({ spec }) ?? "" });
  const isVisible = proposal.sees(stackOf(later)) || findRecord(proposal.state, claimRecords, loan);
  return {
    subject: spec.annotations.name,
    reason: `${kind} ${used.spec.annotations.name} may be outdated: it has ${isVisible ? `the later version ${name}` : "a later version"}`,
    remedy: `refer to the current version, or share a ${kind} that no stack deploys, whose plain name follows '${kind} update'`,
  };
}

function listIds({ task: { container } }: ServiceSpec, kind: Borrowed["kind"]): readonly string[] {
  const { configs = [], secrets = [] } = container ?? {};
  return kind === "secret" ? secrets.map((it) => it.secretId) : configs.map((it) => it.configId);
}

function listBorrowed(spec: ServiceSpec, { state }: Proposal): readonly Borrowed[] {
  return (["secret", "config"] as const).flatMap((kind) =>
    listIds(spec, kind).flatMap((id) => {
      const used = state.get(kind, id);
      return used && stackOf(used) !== stackOf({ spec }) ? { kind, used, spec } : [];
    }),
  );
}

/** A stack can return to an earlier version, so the one that it uses outranks a more recently created one. */
function findLaterVersion({ kind, used }: Borrowed, proposal: Proposal): Version | undefined {
  const prefix = seriesOf(used).slice(0, versionPrefixLengthMax);
  const isOwners = (it: Version): boolean => stackOf(it) === stackOf(used);
  const isVersion = (it: Version): boolean =>
    isOwners(it) && [seriesOf(used), prefix].includes(seriesOf(it));
  const created = proposal.createdFiles[kind].map((spec) => ({ spec })).find(isVersion);
  const stored = proposal.state.find(kind, { by: "name-prefix", prefix }).filter(isVersion);
  if (created !== undefined || stored.length < 2) return created;
  const deployed = proposal.unconfinedSpecs.flatMap((spec) =>
    isOwners({ spec }) ? listIds(spec, kind) : [],
  );
  const [last] = stored.sort(
    (left, right) =>
      numberOf(right) - numberOf(left) ||
      Number(deployed.includes(right.id)) - Number(deployed.includes(left.id)) ||
      right.meta.version.index - left.meta.version.index,
  );
  return last?.id === used.id ? undefined : last;
}
