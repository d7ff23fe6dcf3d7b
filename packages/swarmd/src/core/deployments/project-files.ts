// The handlers that read a stack's stored project, and store the files of a revision.

import type {
  GetProjectRequest,
  GetProjectResponse,
  ProjectVariable,
  ProjectVersion,
  RevealProjectRequest,
  RevealProjectResponse,
  RightsLimit,
  SaveProjectFilesRequest,
  SaveProjectFilesResponse,
} from "@swarmkit/proto/types";
import { decodeBase64, encodeBase64 } from "@swarmkit/spec";
import { listStackRevisions, projectFilesBytesMax } from "@swarmkit/spec/deployments";
import { revisionKey, revisionsMax, stackRecords } from "@swarmkit/spec/releases";
import { limitOf } from "../access/project-rules.ts";
import type { RequestContext } from "../control/context.ts";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";
import { authorOf } from "../model/author.ts";
import {
  putInternalSecret,
  readInternalSecret,
  removeInternalSecret,
} from "../records/internal-secrets.ts";
import { findResource } from "../records/records.ts";
import {
  filesName,
  isKept,
  putProject,
  readProject,
  type Stamp,
  type StoredVariable,
  type StoredVersion,
} from "../releases/projects.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** Returns `sha256:` and the digest in hexadecimal. */
export type Hash = (text: string) => string;

export function stampOf({ now, principal }: RequestContext, stack: string): Stamp {
  return { author: authorOf(principal), at: Math.floor(now), limit: limitOf(principal, stack) };
}

export function getProject(
  { stack }: GetProjectRequest,
  view: ReadView,
  context: RequestContext,
): Outcome<GetProjectResponse> {
  const { variables, versions } = readProject(view, stack);
  const [current, latest] = [versions.at(-1), listStackRevisions(view, stack).at(-1)];
  const kept = versions.filter((version) => isKept(view, version));
  const currentRevision = kept.length === 0 ? 0 : (current?.revision ?? 0);
  return succeed({
    variables: variables.map((it) => ({ ...toVariable(it, context), value: "" })),
    versions: kept.map((version) => toVersion(version, context)),
    currentRevision,
    isOutdated: kept.length > 0 && (current !== kept.at(-1) || latest?.number !== currentRevision),
  });
}

export function revealProject(
  { revision, stack }: RevealProjectRequest,
  view: ReadView,
  context: RequestContext,
): Outcome<RevealProjectResponse> {
  const { variables, versions } = readProject(view, stack);
  if (revision === 0) {
    const all = variables.map((variable) => toVariable(variable, context));
    return succeed({ variables: all, data: new Uint8Array() });
  }
  const version = versions.find((it) => it.revision === revision && isKept(view, it));
  if (version === undefined)
    return refuse("not-found", `revision ${revision} of stack ${stack} has no stored files`);
  const data = decodeBase64(readInternalSecret(view, filesName(version.recordId)) ?? "");
  return succeed({ variables: [], version: toVersion(version, context), data });
}

export function saveProjectFiles(
  { baseDigest, data, ifUnchanged, revision, stack }: SaveProjectFilesRequest,
  tx: WriteTransaction,
  context: RequestContext,
  hash: Hash,
): Outcome<SaveProjectFilesResponse> {
  if (data.length === 0 || data.length > projectFilesBytesMax)
    return refuse("invalid-argument", `the files must have 1 to ${projectFilesBytesMax} bytes`);
  const key = revisionKey(stack, revision);
  const record = findResource(tx, stackRecords, key);
  // Records are found in any case, and one revision must not get the files of two stacks.
  if (record?.annotations.name !== stackRecords.namePrefix + key)
    return refuse("not-found", `stack ${stack} has no revision ${revision}`);
  const old = readProject(tx, stack);
  const text = encodeBase64(data);
  const [digest, current] = [hash(text), old.versions.at(-1)];
  if (
    ifUnchanged &&
    current &&
    isKept(tx, current) &&
    ![baseDigest, digest].includes(current.digest)
  )
    return refuse("aborted", `${current.author} has stored other files for stack ${stack}`);
  const others = old.versions.filter((it) => it.recordId !== record.id && isKept(tx, it));
  // A client adds a revision before it prunes the oldest.
  const kept = others.slice(-revisionsMax);
  for (const { recordId } of old.versions.filter((it) => !kept.includes(it)))
    removeInternalSecret(tx, filesName(recordId));
  const version = { revision, recordId: record.id, digest, ...stampOf(context, stack) };
  putInternalSecret(tx, filesName(record.id), text);
  putProject(tx, stack, { ...old, versions: [...kept, version] });
  return succeed({});
}

function toVariable(variable: StoredVariable, context: RequestContext): ProjectVariable {
  const { at, author, file, isRemoved, name, value } = variable;
  const limit = limitFor(context, variable);
  return { name, file, value, isRemoved, author, updatedAt: toTimestamp(at), limit };
}

function toVersion(version: StoredVersion, context: RequestContext): ProjectVersion {
  const { at, author, digest, revision } = version;
  return { revision, author, savedAt: toTimestamp(at), limit: limitFor(context, version), digest };
}

/** Deployers need no protection from what they wrote alone. */
function limitFor({ principal }: RequestContext, { limit }: Stamp): RightsLimit | undefined {
  const isOwn = limit && isEqual(limitOf(principal, limit.stack)?.writers, limit.writers);
  return isOwn ? undefined : limit;
}
