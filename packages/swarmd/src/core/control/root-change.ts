// Plans the root CA changes that a cluster update requires (swarmkit manager/controlapi/ca_rotation.go). The shell
// carries out the plan before the update's transaction: it generates keys, signs certificates and contacts external
// CAs.
import type { CAConfig, ExternalCA, RootCA } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { findAuthoritiesOf } from "../model/external-authorities.ts";
import { normalizePem } from "../model/pem.ts";

/**
 * Validates a root CA certificate and its key, which may be empty, and returns the certificate's expiry time. If
 * `current` is given, also checks that the certificate can succeed that root.
 */
export type CheckRoot = (
  caCert: Uint8Array,
  caKey: Uint8Array,
  current?: Uint8Array,
) => Outcome<Millis>;

/** A new root must remain valid long after the rotation completes. */
const rootValidityMsMin: Millis = 365 * 24 * 3_600_000;

/** A root for which an external CA must be able to sign, or the update is rejected. */
export interface AuthorityDemand {
  /** How error messages refer to this root. */
  readonly whose: "current" | "next" | "desired";
  readonly rootPem: Uint8Array;
  /** The candidate external CAs. One working CA is enough. */
  readonly authorities: readonly ExternalCA[];
}

export interface RootPlan {
  readonly demands: readonly AuthorityDemand[];
  readonly change:
    | { readonly kind: "none" }
    /** Applies `rootCa` directly. */
    | { readonly kind: "replace"; readonly rootCa: RootCA }
    /**
     * Starts a rotation. The current root cross-signs the new one, using the swarm's key or the external CAs in
     * `signers`.
     */
    | {
        readonly kind: "rotate";
        /** The new root. If undefined, the swarm generates one. */
        readonly next: { readonly caCert: Uint8Array; readonly caKey: Uint8Array } | undefined;
        readonly signers: readonly ExternalCA[];
      };
}

export interface RootChangeInput {
  readonly rootCa: RootCA;
  readonly old: CAConfig;
  readonly wanted: CAConfig;
  readonly now: Millis;
  readonly checkRoot: CheckRoot;
}

/**
 * Clients send back the redacted spec, which omits the signing certificate and key, so their absence leaves the root
 * unchanged. External CAs are contacted only for updates that affect them. SwarmKit contacts them on every cluster
 * update, and rejects all updates while they are unreachable.
 */
export function planRootChange(input: RootChangeInput): Outcome<RootPlan> {
  const { rootCa, old, wanted } = input;
  const { signingCaCert, signingCaKey, forceRotate, externalCas } = wanted;
  if (signingCaCert.length > 0) return planDesired(input, normalizePem(signingCaCert));
  if (signingCaKey.length > 0) {
    const message = "if a signing CA key is provided, the signing CA cert must also be provided";
    return refuse("invalid-argument", message);
  }
  if (forceRotate !== rootCa.lastForcedRotation) return succeed(rotate(input, undefined));
  const { rootRotation } = rootCa;
  if (isEqual(externalCas, old.externalCas)) return succeed(unchanged([]));
  const demands = [...demandCurrent(input)];
  if (rootRotation !== undefined && rootRotation.caKey.length === 0) {
    demands.push(demand(input, "next", rootRotation.caCert));
  }
  return succeed(unchanged(demands));
}

/**
 * Handles an update that supplies a certificate: the current root, the target of the rotation in progress, or a new
 * root.
 */
function planDesired(input: RootChangeInput, caCert: Uint8Array): Outcome<RootPlan> {
  const { rootCa, wanted } = input;
  const { signingCaKey: caKey, forceRotate: lastForcedRotation } = wanted;
  const refusal = checkDesired(input, caCert);
  if (refusal !== undefined) return refusal;
  const demands = caKey.length === 0 ? [demand(input, "desired", caCert)] : [];
  const replace = (changed: Partial<RootCA>): Outcome<RootPlan> => {
    const change = {
      kind: "replace",
      rootCa: { ...rootCa, ...changed, lastForcedRotation },
    } as const;
    return succeed({ demands, change });
  };
  if (isEqual(caCert, normalizePem(rootCa.caCert))) {
    return replace({ caKey, rootRotation: undefined });
  }
  const successor = input.checkRoot(caCert, caKey, rootCa.caCert);
  if (!successor.ok) return successor;
  const { rootRotation } = rootCa;
  if (rootRotation !== undefined && isEqual(caCert, normalizePem(rootRotation.caCert))) {
    demands.unshift(...demandCurrent(input));
    return replace({ rootRotation: { ...rootRotation, caKey } });
  }
  if (caKey.length === 0 && rootCa.caKey.length === 0) {
    const message =
      "rotating from one external CA to a different external CA is not supported: rotate to a swarm-managed root CA first (--rotate-ca)";
    return refuse("invalid-argument", message);
  }
  const plan = rotate(input, { caCert, caKey });
  return succeed({ ...plan, demands: [...plan.demands, ...demands] });
}

function checkDesired(input: RootChangeInput, caCert: Uint8Array): Refusal | undefined {
  const checked = input.checkRoot(caCert, input.wanted.signingCaKey);
  if (!checked.ok) return checked;
  if (checked.value >= input.now + rootValidityMsMin) return undefined;
  return refuse(
    "invalid-argument",
    "CA certificate expires too soon: it must be valid for at least one year",
  );
}

function rotate(
  input: RootChangeInput,
  next: { readonly caCert: Uint8Array; readonly caKey: Uint8Array } | undefined,
): RootPlan {
  const demands = demandCurrent(input);
  const signers = demands.flatMap(({ authorities }) => authorities);
  return { demands, change: { kind: "rotate", next, signers } };
}

function unchanged(demands: readonly AuthorityDemand[]): RootPlan {
  return { demands, change: { kind: "none" } };
}

/** If the swarm does not hold the current root's key, an external CA must hold it. */
function demandCurrent(input: RootChangeInput): readonly AuthorityDemand[] {
  const { caCert, caKey } = input.rootCa;
  return caKey.length > 0 ? [] : [demand(input, "current", caCert)];
}

function demand(
  { rootCa, wanted }: RootChangeInput,
  whose: AuthorityDemand["whose"],
  rootPem: Uint8Array,
): AuthorityDemand {
  const authorities = findAuthoritiesOf(rootPem, wanted.externalCas, rootCa.caCert);
  return { whose, rootPem, authorities };
}
