// The metadata with which a forwarding manager identifies the original client. Names and semantics are SwarmKit's,
// except for the keys that name a user.
import type { OutgoingHttpHeaders } from "node:http2";
import { Metadata } from "@grpc/grpc-js";
import type { Caller, ForwardedMetadata, Peer, UserPeer } from "../../../core/ca/authorize.ts";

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

/** Reads the original client from a call's metadata. Whether to trust it depends on the sender. */
export function readForwarded(metadata: Pick<Metadata, "get">): ForwardedMetadata {
  const texts = (key: string): readonly string[] => metadata.get(key).map(String);
  const flag = texts("forwarded_cert");
  const first = (key: string): string => texts(key)[0] ?? "";
  if (flag.length !== 1 || flag[0] !== "true") {
    if (first(redirectKey) !== localRedirect) return notForwarded;
    const [name] = texts(userKey);
    if (name === undefined) return forwardedForLocal;
    return { ...notForwarded, principal: { kind: "user", name, role: first(userRoleKey) } };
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
 * An older leader ignores the name of a user and sees only this manager, so a user's request must already have been
 * allowed here, and its response must be redacted here.
 */
export function nameCaller(peer: Peer | UserPeer, caller: Caller): OutgoingHttpHeaders {
  if (peer.kind === "local") return { [redirectKey]: localRedirect };
  if (peer.kind === "user") {
    return { [redirectKey]: localRedirect, [userKey]: peer.name, [userRoleKey]: peer.role };
  }
  const isNamed = peer.kind === "node" && caller.nodeId !== "";
  const { nodeId, organization, roles } = isNamed ? peer.certificate : notForwarded;
  return {
    [redirectKey]: peer.address,
    forwarded_cert: "true",
    forwarded_cert_cn: nodeId,
    forwarded_cert_org: organization,
    forwarded_cert_ou: roles.length === 0 ? "" : [...roles],
    remote_addr: peer.address,
  };
}

/** Creates trailers with a single entry. */
export function aTrailer(key: string, value: string): Metadata {
  const metadata = new Metadata();
  metadata.set(key, value);
  return metadata;
}
