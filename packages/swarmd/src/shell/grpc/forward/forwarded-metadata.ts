// The metadata with which a forwarding manager identifies the original client. Names and semantics are SwarmKit's,
// except for the keys that mark a read-only client.
import type { OutgoingHttpHeaders } from "node:http2";
import { Metadata } from "@grpc/grpc-js";
import {
  type Caller,
  type CertificateIdentity,
  type ForwardedMetadata,
  type Peer,
  type ReadOnlyPeer,
  userRole,
} from "../../../core/ca/authorize.ts";

/** Holds the address of the client on whose behalf the call was forwarded. */
const redirectKey = "redirect";
/** The redirect value for a client on the control socket. */
const localRedirect = "@";
const userKey = "swarmkit-user";
const userRoleKey = "swarmkit-user-role";

/** Keys that only a manager may set. They are neither trusted nor forwarded when they come from other clients. */
const ownKeys: ReadonlySet<string> = new Set([
  redirectKey,
  "forwarded_cert",
  "forwarded_cert_cn",
  "forwarded_cert_org",
  "forwarded_cert_ou",
  "remote_addr",
  userKey,
  userRoleKey,
]);

/** Headers that belong to the connection or to HTTP rather than to the call. */
const transportKeys: ReadonlySet<string> = new Set([
  "accept-encoding",
  "connection",
  "content-length",
  "content-type",
  "date",
  "host",
  "http2-settings",
  "keep-alive",
  "proxy-connection",
  "te",
  "transfer-encoding",
  "upgrade",
  "user-agent",
]);

/** The metadata of a call that was not forwarded. */
export const notForwarded: ForwardedMetadata = {
  isForwarded: false,
  nodeId: "",
  organization: "",
  roles: [],
  address: "",
};

const forwardedForLocal: ForwardedMetadata = { ...notForwarded, principal: { kind: "local" } };
const forwardedForReadOnly: ForwardedMetadata = {
  ...notForwarded,
  principal: { kind: "read-only" },
};

/** Reads the original client from a call's metadata. Whether to trust it depends on the sender. */
export function readForwarded(metadata: Pick<Metadata, "get">): ForwardedMetadata {
  const texts = (key: string): readonly string[] => metadata.get(key).map(String);
  const flag = texts("forwarded_cert");
  const first = (key: string): string => texts(key)[0] ?? "";
  if (flag.length !== 1 || flag[0] !== "true") {
    if (first(redirectKey) !== localRedirect) return notForwarded;
    return texts(userKey).length === 0 ? forwardedForLocal : forwardedForReadOnly;
  }
  return {
    isForwarded: true,
    nodeId: first("forwarded_cert_cn"),
    organization: first("forwarded_cert_org"),
    roles: texts("forwarded_cert_ou"),
    address: first("remote_addr"),
  };
}

/** Returns the clients on whose behalf the call was already forwarded; empty for a direct call. */
export function readRedirects(metadata: Pick<Metadata, "get">): readonly string[] {
  return metadata.get(redirectKey).map(String);
}

/** Builds the metadata for forwarding a call to the leader: the client's own metadata plus its identity. */
export function toForwarded(
  metadata: Pick<Metadata, "toHttp2Headers">,
  peer: Peer,
  caller: Caller,
): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = {};
  for (const [key, value] of Object.entries(metadata.toHttp2Headers())) {
    if (ownKeys.has(key) || transportKeys.has(key)) continue;
    if (key.startsWith("grpc-") || key.startsWith(":")) continue;
    // The library splits values at commas, even dates, and some headers may appear only once.
    headers[key] = Array.isArray(value) ? value.join(", ") : value;
  }
  return { ...headers, ...nameCaller(peer, caller) };
}

/**
 * Builds the metadata that identifies the client to the leader.
 *
 * The leader sees this manager's certificate. That is correct for the control socket, because access to it grants
 * control of this manager. Every other client must be identified. A client without a valid certificate (`caller` has no
 * node ID) is sent with empty fields, because it would otherwise inherit this manager's privileges.
 *
 * An older leader ignores the mark of a read-only client and sees only this manager, so that client's request must
 * already have been allowed here, and its response must be redacted here. A user's request is decided by the leader.
 */
export function nameCaller(peer: Peer | ReadOnlyPeer, caller: Caller): OutgoingHttpHeaders {
  if (peer.kind === "local") return { [redirectKey]: localRedirect };
  if (peer.kind === "read-only") {
    return { [redirectKey]: localRedirect, [userKey]: "read-only", [userRoleKey]: "viewer" };
  }
  const { nodeId, organization, roles } = findIdentity(peer, caller);
  return {
    [redirectKey]: peer.address,
    forwarded_cert: "true",
    forwarded_cert_cn: nodeId,
    forwarded_cert_org: organization,
    forwarded_cert_ou: roles.length === 0 ? "" : [...roles],
    remote_addr: peer.address,
  };
}

function findIdentity(peer: Peer, caller: Caller): CertificateIdentity {
  if (peer.kind === "key") return { nodeId: peer.keyId, organization: userRole, roles: [userRole] };
  return peer.kind === "node" && caller.nodeId !== "" ? peer.certificate : notForwarded;
}

/** Creates trailers with a single entry. */
export function aTrailer(key: string, value: string): Metadata {
  const metadata = new Metadata();
  metadata.set(key, value);
  return metadata;
}
