// Stores a stack's project in internal secrets: one with its variables and an index, and one with each revision's files.
// Every release encrypts, backs up and preserves those, and hides them from all other requests.

import type { Resource, RightsLimit } from "@swarmkit/proto/types";
import { escapeKey } from "@swarmkit/spec/records";
import { stackRecords } from "@swarmkit/spec/releases";
import { keyOf } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../lib/time.ts";
import {
  putInternalSecret,
  readInternalSecret,
  removeInternalSecret,
} from "../records/internal-secrets.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** Who wrote a part of a project. */
export interface Stamp {
  readonly author: string;
  readonly at: Millis;
  /** Undefined for an administrator. */
  readonly limit?: RightsLimit | undefined;
}

export interface StoredVariable extends Stamp {
  readonly name: string;
  readonly file: string;
  readonly value: string;
  readonly isRemoved: boolean;
  /** Salted digests of the earlier values, oldest first. No response has them. */
  readonly replaced: readonly string[];
  /** Set if a deployment has made the last change, so that it can take the change back. */
  readonly earlier?: EarlierVariable | "none" | undefined;
}

/** The client supplies the value again, and the digest confirms it. */
export interface EarlierVariable extends Stamp, Pick<StoredVariable, "isRemoved" | "replaced"> {
  readonly digest: string;
}

export interface StoredVersion extends Stamp {
  readonly revision: number;
  /** The ID of the revision's record. Numbers start again after a removal of the stack. */
  readonly recordId: string;
  readonly digest: string;
}

export interface StoredProject {
  /** Empty until the first variable is stored. */
  readonly salt: string;
  readonly variables: readonly StoredVariable[];
  /** The last one is the current one, even if its revision is gone. Removing a revision must not bring back older files. */
  readonly versions: readonly StoredVersion[];
}

const noProject: StoredProject = { salt: "", variables: [], versions: [] };

export function readProject(view: ReadView, stack: string): StoredProject {
  const text = readInternalSecret(view, projectName(stack));
  return text === undefined ? noProject : { ...noProject, ...JSON.parse(text) };
}

export function putProject(tx: WriteTransaction, stack: string, project: StoredProject): void {
  const hasFiles = project.versions.some((version) => isKept(tx, version));
  // A leader of an earlier release removes a revision without its files.
  for (const { recordId } of project.versions.filter((version) => !isKept(tx, version)))
    removeInternalSecret(tx, filesName(recordId));
  if (project.variables.length === 0 && !hasFiles) removeInternalSecret(tx, projectName(stack));
  else putInternalSecret(tx, projectName(stack), JSON.stringify(project));
}

export function isKept(view: ReadView, { recordId }: StoredVersion): boolean {
  return [view.get("resource", recordId), view.get("secret", filesName(recordId))].every(Boolean);
}

/** Names the secret that has a revision's files, in base64. */
export function filesName(recordId: string): string {
  return `stack-files/${escapeKey(recordId)}`;
}

/** Call it after a resource has been removed. Clients of every release prune the history in that way. */
export function removeRevisionFiles(tx: WriteTransaction, resource: Resource): void {
  if (tx.get("secret", filesName(resource.id)) === undefined) return;
  removeInternalSecret(tx, filesName(resource.id));
  const stack = keyOf(stackRecords, resource).replace(/\/\d+$/, "");
  putProject(tx, stack, readProject(tx, stack));
}

function projectName(stack: string): string {
  return `stack-project/${escapeKey(stack)}`;
}
