// Reads and writes the files that the swarm stores with a stack's revisions.

import { createHash } from "node:crypto";
import { gunzipSync, gzipSync } from "node:zlib";
import { getCodec } from "@swarmkit/proto";
import type { GetProjectResponse, ProjectFiles, ProjectVersion } from "@swarmkit/proto/types";
import { projectFilesBytesMax } from "@swarmkit/spec/deployments";
import { CliError } from "../../base/errors.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { checkNotHidden } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { limitRights } from "./limit-rights.ts";
import { unsupported } from "./variables.ts";

const expandedBytesMax = 8 * 2 ** 20;

export interface StoredFiles {
  readonly version: ProjectVersion;
  readonly project: ProjectFiles;
  /** They were loaded as the current ones, but deploying them would undo a later revision. */
  readonly isOutdated: boolean;
}

/** Returns undefined if the files are too large to store. */
export function packFiles(project: ProjectFiles): Uint8Array | undefined {
  if (project.files.reduce((sum, { data }) => sum + data.length, 0) > expandedBytesMax / 2)
    return undefined;
  const data = gzipSync(getCodec("ProjectFiles").encode(project));
  return data.length > projectFilesBytesMax ? undefined : data;
}

/** Loads a revision's files, by default the current ones. Throws CliError if there are none. */
export async function loadStoredFiles(
  client: ControlClient,
  stack: string,
  wanted: number | undefined,
): Promise<StoredFiles> {
  await checkNotHidden(client, `the files of stack ${stack}`, ["viewer"]);
  const summary = await client.call("GetProject", { stack }).catch(unsupported);
  const revision = wanted ?? summary.currentRevision;
  const known = summary.versions.map((it) => it.revision);
  if (!known.includes(revision))
    throw new CliError("not-found", {
      what: `stack ${stack} has no stored files${revision === 0 ? "" : ` for revision ${revision}`}`,
      ...(known.length === 0
        ? {
            why: "only a deployment with safe defaults stores them",
            remedy: "deploy the stack from its project's directory",
          }
        : { why: `only revisions ${known.join(", ")} have them`, remedy: "use --revision" }),
    });
  const isOutdated = wanted === undefined && summary.isOutdated;
  const { data, version } = await client.call("RevealProject", { stack, revision });
  const project = unpackFiles(data);
  if (project !== undefined && version !== undefined) return { version, project, isOutdated };
  throw new CliError("failed", {
    what: `cannot read the stored files of revision ${revision}`,
    why: "they are malformed",
    remedy: "choose another revision, or deploy from the project's directory",
  });
}

export function describeOutdated(revision: number): string {
  return `the stored files are outdated: they belong to revision ${revision}, and a later deployment has not stored its own`;
}

/** The leader stores whatever a deployer sends. */
function unpackFiles(data: Uint8Array): ProjectFiles | undefined {
  try {
    const bytes = gunzipSync(data, { maxOutputLength: expandedBytesMax });
    const project = getCodec("ProjectFiles").decode(bytes);
    return project.composeFiles.length > 0 ? project : undefined;
  } catch {
    return undefined;
  }
}

export interface PackedFiles extends Pick<ProjectVersion, "limit"> {
  readonly data: Uint8Array;
}

interface SaveTarget {
  readonly stack: string;
  readonly revision: number;
  /** Shows whether the revision has these files already. */
  readonly stored: GetProjectResponse;
}

/**
 * Files that came from the swarm keep their limit, or an administrator's deployment would make them trusted. With
 * `baseDigest`, the leader refuses to replace any other files.
 */
export async function saveFiles(
  context: CommandContext,
  { revision, stack, stored }: SaveTarget,
  { data, limit }: PackedFiles,
  baseDigest?: string,
): Promise<void> {
  const current = stored.versions.at(-1);
  const digest = createHash("sha256").update(Buffer.from(data).toString("base64")).digest("hex");
  const isSaved = current?.revision === revision && current.digest === `sha256:${digest}`;
  if (isSaved && (current.limit === undefined || limit !== undefined)) return;
  const { client } = limitRights(context, limit && { limit, remedy: "" });
  const request = { stack, revision, data, ifUnchanged: baseDigest !== undefined, baseDigest };
  await client.call("SaveProjectFiles", request).catch(ignoring("UNIMPLEMENTED"));
}
