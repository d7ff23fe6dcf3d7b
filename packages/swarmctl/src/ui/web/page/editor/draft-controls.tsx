// Deploys or discards a draft, and brings it up to date when somebody else has changed the project.
import { useState } from "react";
import {
  fromExact,
  isSameVariable,
  listChangesSince,
  toBase,
  toStamp,
} from "../../../../view-model/areas/project.ts";
import { FailureNotice } from "../components/answer.tsx";
import { Dialog } from "../components/dialog.tsx";
import { Notice } from "../components/states.tsx";
import { useQuery } from "../data/query.ts";
import { ActionButton } from "../panels/actions.tsx";
import { type Editing, listEdited, toEdits } from "./draft.ts";

const failedText =
  "Your draft has the changes whose deployment has failed. Correct them, or discard the draft.";

export function DeployButton({
  editing,
  isPossible = true,
}: {
  editing: Editing;
  isPossible?: boolean;
}) {
  const { draft, onEnd, project, stack } = editing;
  const { base, message, prunes } = draft;
  if (!isPossible || listChangesSince(base, project).length > 0)
    return (
      <button type="button" className="button primary" disabled>
        Deploy
      </button>
    );
  const action = { kind: "deploy", stack, edits: toEdits(draft), message, prunes } as const;
  return <ActionButton action={action} isReady isPrimary onEnd={onEnd} />;
}

export function DiscardButton({ editing: { discard, hasDraft } }: { editing: Editing }) {
  const [isAsking, setAsking] = useState(false);
  if (!hasDraft) return null;
  const confirm = (): void => {
    setAsking(false);
    discard();
  };
  return (
    <>
      <button type="button" className="button" onClick={() => setAsking(true)}>
        Discard draft
      </button>
      {isAsking && (
        <Dialog title="Discard your draft?" onClose={() => setAsking(false)}>
          <div className="stack">
            <p>Your changes to the files and variables are lost. The stack stays as it is.</p>
            <div className="dialog-foot">
              <button type="button" className="button" onClick={() => setAsking(false)}>
                Keep it
              </button>
              <button type="button" className="button danger" onClick={confirm}>
                Discard
              </button>
            </div>
          </div>
        </Dialog>
      )}
    </>
  );
}

export function Conflict({ editing: { change, draft, project, stack } }: { editing: Editing }) {
  const changes = listChangesSince(draft.base, project);
  const base = toBase(project);
  const { digest } = base;
  const usesFiles = changes.length > 0 && !draft.isPasted;
  const keepsFiles = draft.isPasted || digest === draft.base.digest;
  const needsMerge = usesFiles && !keepsFiles && digest !== "" && listEdited(draft).length > 0;
  const answer = useQuery("merge", needsMerge ? { stack, digest, files: draft.files } : undefined);
  if (changes.length === 0)
    return (
      draft.hasFailed && (
        <div className="conflict">
          <Notice tone="warning">{failedText}</Notice>
        </div>
      )
    );
  const merge = answer.value === undefined ? undefined : fromExact(answer.value);
  const shared = project.variables
    .filter((row) => draft.variables.some((it) => isSameVariable(it, row)))
    .filter((row) => !draft.base.stamps.includes(toStamp(row)));
  // Going on as if the text had been pasted would give another writer's lines this user's rights.
  const isGone = usesFiles && digest === "";
  const next = () => change({ base, files: merge?.files ?? (keepsFiles ? draft.files : []) });
  return (
    <div className="conflict">
      <Notice tone="warning">
        <div className="stack">
          <div>
            <strong>The stack has changed since you began this draft</strong>
            <ul>
              {changes.map((text) => (
                <li key={text}>{text}</li>
              ))}
            </ul>
          </div>
          {merge?.difference && <Difference text={merge.difference} />}
          {answer.failure && <FailureNotice failure={answer.failure} />}
          {draft.hasFailed && <p>{failedText}</p>}
          <p>
            {isGone && "Its stored files are gone. Copy what you need, and discard the draft. "}
            {draft.isPasted && "Your file replaces what is deployed. "}
            {!isGone &&
              !draft.isPasted &&
              (project.files?.isOutdated
                ? "That deployment has not stored its files, so your draft would undo it. "
                : "Your changes will be applied on top of these. ")}
            {merge?.overlaps[0] &&
              `Both change the same lines of ${merge.overlaps.join(", ")}, which then shows both versions for you to choose from. `}
            {shared[0] &&
              `Your draft overrides ${shared.map(({ name }) => name).join(", ")}, unless you undo that.`}
          </p>
          {!isGone && (
            <div>
              <button
                type="button"
                className="button"
                disabled={needsMerge && !merge}
                onClick={next}
              >
                Update my draft
              </button>
            </div>
          )}
        </div>
      </Notice>
    </div>
  );
}

function Difference({ text }: { text: string }) {
  const toTone = (line: string) => (line[0] === "+" ? "ok" : line[0] === "-" ? "error" : "idle");
  const lines = text
    .replace(
      /^--- (.*)\t.*\n\+\+\+ (.*)\t.*/gm,
      (_, old, next) => `File ${old === "/dev/null" ? next : old}`,
    )
    .replace(/^@@ \S+ \+(\d+).*/gm, "Line $1")
    .split("\n");
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll it.
    <section className="file-difference" aria-label="Changes to the files" tabIndex={0}>
      {lines.map((line, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines have no other identity.
        <pre key={index} data-tone={toTone(line)}>
          {line}
        </pre>
      ))}
    </section>
  );
}
