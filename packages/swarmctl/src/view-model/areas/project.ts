// A stack's Compose files and variables, and the edits that a deployment lays over them.
import type { KeyHint } from "@swarmkit/spec/compose";
import { count, flag, list, name, object, optional, text } from "../checks.ts";
import type { ActionTable, Query, QueryTable } from "../tables.ts";

/** The name under which a pasted file is stored. */
export const pastedFile = "compose.yaml";

export const pruneLabel = "Remove what is no longer in the files";

export interface VariableRow {
  readonly name: string;
  /** The env file that has it. Empty for the project's own variables, which include those of `.env`. */
  readonly file: string;
  readonly author: string;
  readonly updatedAt: number;
  readonly isRemoved: boolean;
  /** The last rollback has returned to a revision that is older than this value. */
  readonly isLeftOver: boolean;
}

/** What the swarm stores, without values and contents. */
export interface ProjectSummary {
  /** The last one in the history. */
  readonly latest?: Readonly<Record<"author" | "changes" | "outcome", string>> & {
    readonly revision: number;
    /** The revision to which it has rolled back. */
    readonly target?: number | undefined;
  };
  readonly files?: {
    readonly revision: number;
    readonly digest: string;
    readonly author: string;
    readonly isOutdated: boolean;
    /** The other deployers who wrote them, and whose rights their deployment has. */
    readonly writers: readonly string[];
  };
  readonly variables: readonly VariableRow[];
}

/** Identifies the state of a project to which edits were made. */
export interface ProjectBase {
  readonly revision: number;
  readonly digest: string;
  readonly stamps: readonly string[];
}

export interface FileText {
  readonly path: string;
  readonly text: string;
}

export interface DraftFile extends FileText {
  /** The stored text that the user has started from. */
  readonly original: string;
  /** A failed deployment has stored another text, so even the original is an edit. */
  readonly isReplaced?: boolean;
}

export interface VariableEdit extends Pick<VariableRow, "file" | "name"> {
  /** Absent for a removal. */
  readonly value?: string;
  /** From an env file, which may be stale, unlike a value that was just typed. */
  readonly isImported?: boolean;
}

export interface ProjectEdits {
  readonly base: ProjectBase;
  /** Whether one pasted file takes the place of all that is stored, apart from the variables. */
  readonly isPasted: boolean;
  readonly files: readonly FileText[];
  readonly variables: readonly VariableEdit[];
}

export interface ProjectAction {
  readonly kind: "deploy";
  readonly stack: string;
  readonly edits: ProjectEdits;
  readonly message: string;
  readonly prunes: boolean;
}

export interface FileProblem {
  readonly isError: boolean;
  /** Empty, with line 0, if the problem has no position. */
  readonly path: string;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

export interface Lint {
  readonly problems: readonly FileProblem[];
  /** The variables that the files need, and that are not set. */
  readonly missing: readonly string[];
  /** Whether a deployment stores the project. Absent if the files cannot be loaded. */
  readonly isKept?: boolean;
}

export interface Merge {
  /** A unified diff from the originals to the stored files. */
  readonly difference: string;
  readonly files: readonly DraftFile[];
  /** The files in which both sides have changed the same lines, which are now marked. */
  readonly overlaps: readonly string[];
}

/** JSON in ASCII. The server replaces invisible characters in its messages, but an edited text must keep them. */
export type Exact<Value> = string & { readonly value?: Value };

export function toExact<Value>(value: Value): Exact<Value> {
  const toEscape = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(value).replace(/[^ -~]/g, toEscape);
}

export function fromExact<Value>(json: Exact<Value>): Value {
  return JSON.parse(json);
}

export function toBase({ files, latest, variables }: ProjectSummary): ProjectBase {
  const stamps = variables.map(toStamp);
  return { revision: latest?.revision ?? 0, digest: files?.digest ?? "", stamps };
}

export function toStamp({ file, name, updatedAt }: VariableRow): string {
  return `${name}=${file} ${updatedAt}`;
}

export function isSameVariable(left: VariableEdit, right: VariableEdit): boolean {
  return left.name === right.name && left.file === right.file;
}

/** Returns a clause for each change since `base`, such as "ann changed TAG". */
export function listChangesSince(base: ProjectBase, project: ProjectSummary): readonly string[] {
  const { files, latest, variables } = project;
  const { digest, revision, stamps } = toBase(project);
  const known = new Set(base.stamps);
  const changed = variables.filter((row) => !known.has(toStamp(row)));
  const toClause = ({ author, isRemoved }: VariableRow): string =>
    `${author} ${isRemoved ? "removed" : "changed"}`;
  const clauses = [...Map.groupBy(changed, toClause)].map(
    ([clause, rows]) => `${clause} ${rows.map((row) => row.name).join(", ")}`,
  );
  if (clauses.length === 0 && stamps.length !== known.size) clauses.push("variables were removed");
  if (latest === undefined && base.revision > 0) return ["the stack was removed", ...clauses];
  if (latest !== undefined && revision !== base.revision) {
    const outcome = latest.outcome === "deployed" ? "" : ` (${latest.outcome})`;
    const act = latest.target
      ? `rolled back to revision ${latest.target}`
      : `deployed revision ${revision}`;
    return [`${latest.author} ${act}${outcome}: ${latest.changes}`, ...clauses];
  }
  return digest === base.digest ? clauses : [`${files?.author} stored other files`, ...clauses];
}

type OfStack<More = unknown> = { readonly stack: string } & More;

export interface ProjectQueries {
  readonly project: Query<OfStack, ProjectSummary>;
  /** The Compose files, if they still have the digest. Audited. */
  readonly composeFiles: Query<OfStack<{ readonly digest: string }>, Exact<readonly FileText[]>>;
  /** Audited. */
  readonly variableValue: Query<OfStack<Pick<VariableRow, "file" | "name">>, Exact<string>>;
  /** Uses no stored value, so no message can quote one. */
  readonly lint: Query<OfStack<{ readonly edits: ProjectEdits }>, Lint>;
  readonly composeKeys: Query<{ readonly path: readonly string[] }, readonly KeyHint[]>;
  /** Lays the edits over the files that have the digest. */
  readonly merge: Query<
    OfStack<{ readonly digest: string; readonly files: readonly DraftFile[] }>,
    Exact<Merge>
  >;
  /** Returns the login's draft, or an empty one. With `next`, replaces it and returns nothing. */
  readonly draft: Query<OfStack<{ readonly next?: string }>, string>;
}

/** Files are matched by searching a list. */
const filesMax = 1000;
const fileText = { path: text, text };
const edits = object({
  base: object({ revision: count, digest: text, stamps: list(text) }),
  isPasted: flag,
  files: list(object(fileText), filesMax),
  variables: list(object({ name, file: text, value: optional(text), isImported: optional(flag) })),
});

export const projectActions: ActionTable<ProjectAction> = {
  deploy: {
    label: "Deploy",
    right: "services",
    fields: { stack: name, edits, message: text, prunes: flag },
  },
};

/** For a query that is asked once. It is close to the longest delay of a timer. */
const refreshMs = 2 ** 30;

export const projectQueries: QueryTable<ProjectQueries> = {
  project: { refreshMs: 3000, fields: { stack: text } },
  composeFiles: { refreshMs, fields: { stack: name, digest: text } },
  variableValue: { refreshMs, fields: { stack: name, name, file: text } },
  lint: { refreshMs, fields: { stack: text, edits } },
  composeKeys: { refreshMs, fields: { path: list(text) } },
  merge: {
    refreshMs,
    fields: {
      stack: name,
      digest: text,
      files: list(object({ ...fileText, original: text, isReplaced: optional(flag) }), filesMax),
    },
  },
  draft: { refreshMs, fields: { stack: text, next: optional(text) } },
};
