// Identifies the caller of every RPC, and enforces the certificate roles that the .proto files require.
// `core/access/decide.ts` then applies the rules for the caller's principal.

import { wireTexts } from "@swarmkit/spec/text";
import type { Outcome } from "../lib/outcome.ts";
import {
  type GuestPrincipal,
  type LocalPrincipal,
  localPrincipal,
  type Principal,
  type ReadOnlyPrincipal,
  readOnlyPrincipal,
  type UserPrincipal,
} from "../model/principal.ts";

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
  | { readonly kind: "node"; readonly address: string; readonly certificate: CertificateIdentity }
  /** A client on the users' port, which has proved that it holds this key. The ID is empty if it presented none. */
  | { readonly kind: "key"; readonly address: string; readonly keyId: string };

/**
 * A client of a read-only Docker API socket. It is never the `Peer` of a gRPC connection: the manager that accepts its
 * requests must redact the responses, and calls on those connections are forwarded as bytes.
 */
export interface ReadOnlyPeer extends ReadOnlyPrincipal {
  readonly address: string;
}

/**
 * A manager forwards a user's key as an identity with this role. No certificate has it, so a leader that cannot
 * enforce roles, such as Docker or an earlier release, refuses the request.
 */
export const userRole = "swarm-user";

/** Metadata with which a manager that forwards a request identifies the original caller. */
export interface ForwardedMetadata {
  /** True if `forwarded_cert` has the single value "true". */
  readonly isForwarded: boolean;
  readonly nodeId: string;
  readonly organization: string;
  readonly roles: readonly string[];
  readonly address: string;
  /** Set if the sender forwards the request under its own certificate, for a client that has none. */
  readonly principal?: LocalPrincipal | ReadOnlyPrincipal;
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
  /** Omitted where there is no store, and therefore no users. */
  readonly authenticate?: (keyId: string) => UserPrincipal | GuestPrincipal;
  /** Returns why no user can be served at present. */
  readonly findUsersRefusal?: () => string | undefined;
  /**
   * Whether a node has been demoted to worker. Its manager certificate remains valid for TLS after the demotion.
   * Omitted where only the certificate should be trusted, because the local state may be older than the caller's.
   */
  readonly isDemoted?: (nodeId: string) => boolean;
}

/** The caller's identity, as passed to a handler. */
export interface Caller {
  readonly principal: Principal;
  /** The node as which the caller acts. Empty for a user, and for a node without a certificate. */
  readonly nodeId: string;
  readonly role: CertificateRole | undefined;
  /** The remote address. For a forwarded request, this is the original caller's address. */
  readonly address: string;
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
  peer: Peer | ReadOnlyPeer,
  forwarded: ForwardedMetadata,
  context: AuthorizationContext,
): Outcome<Caller> {
  const { address } = peer;
  if (peer.kind === "local") {
    return allowed({
      principal: localPrincipal,
      nodeId: context.nodeId,
      role: "swarm-manager",
      address,
    });
  }
  if (peer.kind === "read-only") return allowed(asClient(readOnlyPrincipal, address));
  if (peer.kind === "key") return authorizeKey(peer.keyId, address, context);
  if (forwarded.isForwarded) return authorizeForwarded(rule, peer, forwarded, context);
  if (peer.kind === "anonymous") {
    return rule.insecure
      ? allowed(asAnonymous(address))
      : denied("no client certificates in request");
  }
  const certificate = withCurrentRole(peer.certificate, context);
  const refusal = checkCertificate(rule, certificate, context);
  if (refusal === undefined) {
    const caller = asNode(certificate, address);
    const { principal } = forwarded;
    // Only a manager may name a principal, and no principal has more rights than a manager.
    if (principal === undefined || caller.role !== "swarm-manager") return allowed(caller);
    return allowed(
      principal.kind === "read-only" ? asClient(principal, address) : { ...caller, principal },
    );
  }
  // Methods that allow anonymous callers treat an unacceptable certificate as no certificate.
  return rule.insecure ? allowed(asAnonymous(address)) : denied(refusal);
}

function authorizeForwarded(
  rule: AuthorizationRule,
  peer: Extract<Peer, { kind: "anonymous" | "node" }>,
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
  if (roles.includes(userRole)) return authorizeKey(nodeId, address, context);
  if (nodeId === "" || organization === "" || roles.length === 0) {
    return rule.insecure
      ? allowed(asAnonymous(address))
      : denied("missing information in forwarded request");
  }
  const certificate = withCurrentRole({ nodeId, organization, roles }, context);
  // Unlike in SwarmKit, the blacklist also applies to forwarded identities.
  const forwardedRefusal = checkCertificate(rule, certificate, context);
  if (forwardedRefusal === undefined) {
    return allowed({ ...asNode(certificate, address), forwardedBy: forwarder.nodeId });
  }
  return rule.insecure ? allowed(asAnonymous(address)) : denied(forwardedRefusal);
}

function authorizeKey(
  keyId: string,
  address: string,
  context: AuthorizationContext,
): Outcome<Caller> {
  const message = context.findUsersRefusal?.();
  if (message !== undefined) return { ok: false, code: "failed-precondition", message };
  const principal = context.authenticate?.(keyId);
  return principal === undefined
    ? denied("this server has no users")
    : allowed(asClient(principal, address));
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

function asNode({ nodeId, roles }: CertificateIdentity, address: string): Caller {
  const isManager = roles.includes("swarm-manager");
  const role = isManager ? "swarm-manager" : "swarm-worker";
  return { principal: { kind: "node", nodeId, isManager }, nodeId, role, address };
}

function asAnonymous(address: string): Caller {
  return {
    principal: { kind: "node", nodeId: "", isManager: false },
    nodeId: "",
    role: undefined,
    address,
  };
}

function asClient(principal: Principal, address: string): Caller {
  return { principal, nodeId: "", role: undefined, address };
}

function allowed(caller: Caller): Outcome<Caller> {
  return { ok: true, value: caller };
}

function denied(reason: string): Outcome<Caller> {
  const message = `Permission denied: ${wireTexts.wrongRole.format()}: rpc error: code = PermissionDenied desc = ${reason}`;
  return { ok: false, code: "permission-denied", message };
}
