import { createHash } from "node:crypto";
import type { Node } from "@swarmkit/proto/types";
import { isPending } from "@swarmkit/spec/problems";

/** The fingerprint that a pending node prints in its own log. Undefined for a member. */
export function fingerprintOf(node: Node): string | undefined {
  if (!isPending(node)) return undefined;
  return `sha256:${createHash("sha256").update(node.certificate.csr).digest("hex")}`;
}
