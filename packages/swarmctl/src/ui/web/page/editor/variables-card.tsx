// A stack's variables, on its page.
import { FailureNotice } from "../components/answer.tsx";
import { Card } from "../components/layout.tsx";
import { Notice } from "../components/states.tsx";
import { useRight } from "../data/live.ts";
import { useQuery } from "../data/query.ts";
import { stackHref } from "../location.ts";
import { type Draft, listEdited, toEditing, useDraftStore } from "./draft.ts";
import { Conflict, DeployButton, DiscardButton } from "./draft-controls.tsx";
import { Variables } from "./variables.tsx";

/** Renders nothing for a user who may not deploy. */
export function VariablesCard({ stack }: { stack: string }) {
  return useRight("services") && <FreshCard stack={stack} />;
}

function FreshCard({ stack }: { stack: string }) {
  return <StoredCard key={useDraftStore(stack).state.generation} stack={stack} />;
}

function StoredCard({ stack }: { stack: string }) {
  const store = useDraftStore(stack);
  const { failure = store.state.failure, value: project } = useQuery("project", { stack });
  if (!project || !store.state.isLoaded)
    return failure && <FailureNotice failure={failure} tone="warning" />;
  const editing = toEditing(store, project, stack);
  const { draft, hasDraft } = editing;
  if (draft.isPasted && !hasDraft && project.variables.every((it) => it.isRemoved)) return null;
  const paths = listEdited(draft).map(({ path }) => path);
  // Whatever is deployed from here must be visible here.
  const needsEditor = draft.isPasted || paths.length > 0;
  const tools = hasDraft && (
    <>
      <DiscardButton editing={editing} />
      {needsEditor ? (
        <a className="button" href={`${stackHref(stack)}/edit`}>
          Open draft
        </a>
      ) : (
        <DeployButton editing={editing} />
      )}
    </>
  );
  return (
    <Card title="Variables" submit={tools}>
      {failure && <FailureNotice failure={failure} tone="warning" />}
      {!needsEditor && <Conflict editing={editing} />}
      {hasDraft && needsEditor && <Notice tone="idle">{describeDraft(draft, paths)}</Notice>}
      <Variables editing={editing} />
    </Card>
  );
}

function describeDraft({ hasFailed, isDeployed }: Draft, paths: readonly string[]): string {
  if (isDeployed)
    return "The swarm has not stored this deployment's files. Your draft has them until you log out or the web server stops, so keep your own copy.";
  if (paths.length === 0)
    return "To deploy these changes, open the draft and add the stack's Compose file.";
  return `Your draft changes ${paths.join(", ")}, and ${hasFailed ? "its deployment has failed" : "is not deployed yet"}.`;
}
