// The screen that edits and deploys a stack's project.
import { labelPrefix } from "@swarmkit/spec/labels";
import { type ReactNode, useEffect, useState } from "react";
import { type Lint, pruneLabel, toBase } from "../../../../view-model/areas/project.ts";
import { FailureNotice } from "../components/answer.tsx";
import { Card, PageHead } from "../components/layout.tsx";
import { Empty, Loading, Notice } from "../components/states.tsx";
import { verbatim } from "../components/verbatim.ts";
import { useRight } from "../data/live.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { href, stackHref } from "../location.ts";
import { type Editing, listEdited, toEditing, toEdits, useDraftStore } from "./draft.ts";
import { Conflict, DeployButton, DiscardButton } from "./draft-controls.tsx";
import { FilesCard } from "./files-card.tsx";
import { Variables } from "./variables.tsx";

const typingPauseMs = 300;

/** `stack` is empty for a new one. */
export function Editor({ stack }: { stack: string }) {
  if (useRight("services")) return <FreshEditor stack={stack} />;
  return (
    <>
      <Head stack={stack} />
      <Empty icon="secrets" title="Files and variables are hidden">
        Only those who may deploy a stack can read them.
      </Empty>
    </>
  );
}

function FreshEditor({ stack }: { stack: string }) {
  return <ProjectEditor key={useDraftStore(stack).state.generation} stack={stack} />;
}

function Head({ children, stack }: { stack: string; children?: ReactNode }) {
  const parent = <a href={stack ? stackHref(stack) : href("stacks")}>{stack || "Stacks"}</a>;
  return (
    <PageHead title={stack ? `Edit ${stack}` : "Deploy a stack"} parent={parent}>
      {children}
    </PageHead>
  );
}

function ProjectEditor({ stack: given }: { stack: string }) {
  const store = useDraftStore(given);
  const isNew = given === "";
  const stack = given || (store.state.draft?.name ?? "");
  const settled = useSettled(stack);
  const { failure = store.state.failure, value } = useQuery("project", { stack: settled });
  const editing = toEditing(store, value ?? { variables: [] }, stack, isNew);
  const { draft } = editing;
  const isLoaded = store.state.isLoaded && (isNew || value !== undefined);
  const hasText = !draft.isPasted || listEdited(draft).length > 0;
  const lint = useLint(editing, value ? settled : "", isLoaded && hasText);
  const isPossible = hasText && stack !== "" && stack === settled && value !== undefined;
  return (
    <>
      <Head stack={given}>
        {isLoaded && <DiscardButton editing={editing} />}
        {isLoaded && <DeployButton editing={editing} isPossible={isPossible} />}
      </Head>
      {failure && <FailureNotice failure={failure} tone="warning" />}
      {!isLoaded && !failure && <Loading>Loading…</Loading>}
      {isLoaded && (
        <>
          <Conflict editing={editing} />
          {isNew ? <NameField editing={editing} /> : <Source editing={editing} />}
          <div className="editor">
            <div className="stack">
              <FilesCard editing={editing} lint={lint.value} />
              {lint.failure && <FailureNotice failure={lint.failure} tone="warning" />}
            </div>
            <div className="stack">
              <Card title="Variables">
                <Variables editing={editing} missing={lint.value?.missing} />
              </Card>
              <Options editing={editing} isKept={lint.value?.isKept} />
            </div>
          </div>
        </>
      )}
    </>
  );
}

function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), typingPauseMs);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}

/** Keeps the last answer until the next one arrives, so that nothing flickers. */
function useLint({ draft, project }: Editing, stack: string, isWanted: boolean): Answer<Lint> {
  const edits = { ...toEdits(draft), base: toBase(project) };
  const json = useSettled(isWanted ? JSON.stringify({ stack, edits }) : "");
  const answer = useQuery("lint", json === "" ? undefined : JSON.parse(json));
  const [last, setLast] = useState(answer);
  if ((answer.value || answer.failure) && answer !== last) setLast(answer);
  return isWanted ? last : {};
}

function NameField({ editing: { change, draft, project, stack } }: { editing: Editing }) {
  return (
    <>
      <label className="row">
        <strong>Stack name</strong>
        <input
          {...verbatim}
          className="field"
          required
          value={draft.name}
          onChange={({ target }) => change({ name: target.value.trim() })}
        />
      </label>
      {project.latest && (
        <Notice tone="warning">
          This stack exists, and your file would replace its own.{" "}
          <a href={`${stackHref(stack)}/edit`}>Edit {stack} instead</a>
        </Notice>
      )}
    </>
  );
}

/** Explains why the editor is empty, or whose rights the files have. */
function Source({ editing: { change, draft, project } }: { editing: Editing }) {
  const { files } = project;
  const { isPasted } = draft;
  if (!files)
    return (
      isPasted && (
        <Notice tone="idle">
          The swarm has no files for this stack. Paste or upload its Compose file.
        </Notice>
      )
    );
  const { isOutdated, revision, writers } = files;
  const hasFailed =
    !isPasted && !isOutdated && ["failed", "rolled back"].includes(project.latest?.outcome ?? "");
  if (!isPasted && !isOutdated && !hasFailed && writers.length === 0) return null;
  return (
    <Notice tone="idle">
      <div className="stack labeled">
        <p>
          {isOutdated &&
            `The stored files of revision ${revision} are outdated: a later deployment has not stored its own. `}
          {hasFailed &&
            `These are the files of revision ${revision}, whose deployment has failed, so the stack may be running earlier ones. `}
          {isOutdated && !isPasted && "Deploying them undoes it. "}
          {isPasted &&
            "The file that you paste or upload replaces all stored files, and has your own rights."}
          {!isPasted &&
            writers.length > 0 &&
            `These files were written by ${writers.join(" and ")}, and are deployed with only their rights, also after your changes.`}
        </p>
        {listEdited(draft).length === 0 && (isPasted || isOutdated || writers.length > 0) && (
          <div>
            <button
              type="button"
              className="button"
              onClick={() => change({ isPasted: !isPasted, files: [] })}
            >
              {isPasted ? `Open the files of revision ${revision}` : "Start from an empty file"}
            </button>
          </div>
        )}
      </div>
    </Notice>
  );
}

function Options({
  editing: { change, draft },
  isKept,
}: {
  editing: Editing;
  isKept: boolean | undefined;
}) {
  return (
    <Card title="Deployment">
      <div className="card-body stack">
        <label className="row">
          Message
          <input
            className="field grow"
            placeholder="For the history"
            value={draft.message}
            onChange={({ target }) => change({ message: target.value })}
          />
        </label>
        <label className="row">
          <input
            type="checkbox"
            checked={draft.prunes}
            onChange={({ target }) => change({ prunes: target.checked })}
          />
          {pruneLabel}
        </label>
        <p className="muted">
          {isKept === true &&
            "Deploying stores the files, and the variables that they use, in the swarm. "}
          {isKept === false && (
            <>
              The swarm will not store the files or new variables, so keep your own copy. To store
              them, give a service the label <code>{labelPrefix}keep-project</code> under{" "}
              <code>deploy.labels</code>.{" "}
            </>
          )}
          {!draft.isPasted && "Built images and secrets from files stay as they are. "}
          Your draft lasts until you log out or the web server stops.
        </p>
      </div>
    </Card>
  );
}
