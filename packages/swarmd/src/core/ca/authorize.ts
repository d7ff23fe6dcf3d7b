// Identifies and authorizes the caller of every RPC. The rules come from the generated RPC table.
import type { Outcome } from "../lib/outcome.ts";

/** The two organizational units that a node certificate can have. */
export type CertificateRole = "swarm-manager" | "swarm-worker";

/** The identity in a verified node certificate, computed once per connection. */
export interface CertificateIdentity {
  readonly nodeId: string;
  readonly roles: readonly string[];
  readonly organization: string;
}

/** The client at the other end of a connection. */
export type Peer =
  /** A client on the control socket. Any process that can open the socket is trusted. */
  | { readonly kind: "local"; readonly address: string }
  /** The client presented no certificate. */
  | { readonly kind: "anonymous"; readonly address: string }
  | { readonly kind: "node"; readonly address: string; readonly certificate: CertificateIdentity };

/** Metadata with which a manager that forwards a request identifies the original caller. */
export interface ForwardedMetadata {
  /** True if `forwarded_cert` has the single value "true". */
  readonly isForwarded: boolean;
  readonly nodeId: string;
  readonly organization: string;
  readonly roles: readonly string[];
  readonly address: string;
}

export interface AuthorizationRule {
  readonly roles: readonly string[];
  /** True if the method performs its own authorization. */
  readonly insecure: boolean;
}

/** The swarm state needed for an authorization decision. */
export interface AuthorizationContext {
  readonly organization: string;
  /** The ID of this node. Local callers act as this node. */
  readonly nodeId: string;
  isBlacklisted(nodeId: string): boolean;
  /**
   * Whether a node has been demoted to worker. Its manager certificate remains valid for TLS after the demotion.
   * Omitted where only the certificate should be trusted, because the local state may be older than the caller's.
   */
  readonly isDemoted?: (nodeId: string) => boolean;
}

/** The caller's identity, as passed to a handler. */
export interface Caller {
  /** Empty if the caller has no certificate. */
  readonly nodeId: string;
  readonly role: CertificateRole | undefined;
  /** The remote address. For a forwarded request, this is the original caller's address. */
  readonly address: string;
  readonly isLocal: boolean;
  /** The ID of the manager that forwarded the request. */
  readonly forwardedBy?: string;
}

/**
 * Decides whether `peer` may call a method, and with which identity.
 *
 * A forwarded identity is accepted only from a manager, and it replaces the manager's identity completely. An anonymous
 * joining node therefore stays anonymous and never inherits the forwarding manager's privileges.
 */
export function authorize(
  rule: AuthorizationRule,
  peer: Peer,
  forwarded: ForwardedMetadata,
  context: AuthorizationContext,
): Outcome<Caller> {
  if (peer.kind === "local") {
    const { address } = peer;
    return allowed({ nodeId: context.nodeId, role: "swarm-manager", address, isLocal: true });
  }
  if (forwarded.isForwarded) return authorizeForwarded(rule, peer, forwarded, context);
  const anonymous = { nodeId: "", role: undefined, address: peer.address, isLocal: false } as const;
  if (peer.kind === "anonymous") {
    return rule.insecure ? allowed(anonymous) : denied("no client certificates in request");
  }
  const { address } = peer;
  const certificate = withCurrentRole(peer.certificate, context);
  const refusal = checkCertificate(rule, certificate, context);
  if (refusal === undefined) {
    return allowed({
      nodeId: certificate.nodeId,
      role: roleOf(certificate),
      address,
      isLocal: false,
    });
  }
  // Methods that allow anonymous callers treat an unacceptable certificate as no certificate.
  return rule.insecure ? allowed(anonymous) : denied(refusal);
}

function authorizeForwarded(
  rule: AuthorizationRule,
  peer: Exclude<Peer, { kind: "local" }>,
  forwarded: ForwardedMetadata,
  context: AuthorizationContext,
): Outcome<Caller> {
  if (peer.kind === "anonymous") return denied("no client certificates in request");
  const managersOnly = { roles: ["swarm-manager"], insecure: false };
  const forwarder = withCurrentRole(peer.certificate, context);
  const refusal = checkCertificate(managersOnly, forwarder, context);
  // Deny even if the method allows anonymous callers. If treated as anonymous, the original caller would conclude that
  // it had been removed.
  if (refusal !== undefined) return denied(refusal);
  const { address, nodeId, organization, roles } = forwarded;
  const anonymous = { nodeId: "", role: undefined, address, isLocal: false } as const;
  if (nodeId === "" || organization === "" || roles.length === 0) {
    return rule.insecure ? allowed(anonymous) : denied("missing information in forwarded request");
  }
  const certificate = withCurrentRole({ nodeId, organization, roles }, context);
  // Unlike in SwarmKit, the blacklist also applies to forwarded identities.
  const forwardedRefusal = checkCertificate(rule, certificate, context);
  if (forwardedRefusal === undefined) {
    const role = roleOf(certificate);
    return allowed({ nodeId, role, address, isLocal: false, forwardedBy: forwarder.nodeId });
  }
  return rule.insecure ? allowed(anonymous) : denied(forwardedRefusal);
}

/** Replaces the manager role with the worker role if the node has been demoted. */
function withCurrentRole(
  certificate: CertificateIdentity,
  { isDemoted }: AuthorizationContext,
): CertificateIdentity {
  const { nodeId, roles } = certificate;
  if (!roles.includes("swarm-manager") || isDemoted?.(nodeId) !== true) return certificate;
  return { ...certificate, roles: ["swarm-worker"] };
}

/** Returns the reason why a certificate is denied access, or undefined if it is allowed. */
function checkCertificate(
  rule: AuthorizationRule,
  certificate: CertificateIdentity,
  context: AuthorizationContext,
): string | undefined {
  const { nodeId, organization, roles } = certificate;
  if (context.isBlacklisted(nodeId)) return `node ${nodeId} was removed from swarm`;
  if (organization !== context.organization) {
    return `remote certificate not part of organization: ${context.organization}`;
  }
  if (!rule.insecure && !roles.some((role) => rule.roles.includes(role))) {
    return `remote certificate not part of OUs: [${rule.roles.join(" ")}]`;
  }
  return undefined;
}

function roleOf(certificate: CertificateIdentity): CertificateRole {
  return certificate.roles.includes("swarm-manager") ? "swarm-manager" : "swarm-worker";
}

function allowed(caller: Caller): Outcome<Caller> {
  return { ok: true, value: caller };
}

function denied(reason: string): Outcome<Caller> {
  const message = `Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = ${reason}`;
  return { ok: false, code: "permission-denied", message };
}
