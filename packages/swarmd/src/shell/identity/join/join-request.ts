// A pending request to join a swarm. It is stored until the node is accepted, so that it survives restarts.

import { rm } from "node:fs/promises";
import { atomicWrite, readFileIfAny } from "../../base/atomic-file.ts";
import { SwarmdError } from "../../base/errors.ts";
import { fieldOf, parseObject } from "../../base/json-fields.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createCertificateRequest, createPrivateKey } from "../../tls/x509.ts";
import type { StatePaths } from "../state-dir/state-paths.ts";

const secretFileMode = 0o600;

export interface JoinRequest {
  /** The CA certificate that the swarm presented on first contact. */
  readonly rootPem: string;
  readonly keyPem: string;
  readonly csr: string;
  /** The node ID assigned by the swarm; empty until a manager responds. */
  readonly nodeId: string;
}

/** Creates a request with a new key. */
export function createJoinRequest(rootPem: string): JoinRequest {
  const key = createPrivateKey();
  const keyPem = exportKey(key);
  return { rootPem, keyPem, csr: createCertificateRequest(key), nodeId: "" };
}

export async function saveJoinRequest(paths: StatePaths, request: JoinRequest): Promise<void> {
  await atomicWrite(paths.joinRequest, JSON.stringify(request), secretFileMode);
}

/** Returns undefined if there is no request. Rejects with `identity-invalid` if the file is corrupt. */
export async function loadJoinRequest(paths: StatePaths): Promise<JoinRequest | undefined> {
  const bytes = await readFileIfAny(paths.joinRequest);
  if (bytes === undefined) return undefined;
  const request = parse(bytes);
  if (request !== undefined) return request;
  const message = `cannot use ${paths.joinRequest}: it is not a valid join request; remove it to send a new request`;
  throw new SwarmdError("identity-invalid", message);
}

export async function dropJoinRequest(paths: StatePaths): Promise<void> {
  await rm(paths.joinRequest, { force: true });
  await rm(paths.joinKey, { force: true });
}

function parse(bytes: Uint8Array): JoinRequest | undefined {
  const request = parseObject(Buffer.from(bytes));
  const fields = ["rootPem", "keyPem", "csr", "nodeId"];
  const isComplete = fields.every((name) => typeof fieldOf(request, name) === "string");
  return isComplete ? (request as JoinRequest) : undefined;
}
