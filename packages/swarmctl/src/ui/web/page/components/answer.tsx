// The loading and failure states of a query.
import type { ReactNode } from "react";
import type { Failure } from "../../../../view-model/session.ts";
import type { Answer } from "../data/query.ts";
import { Advice, Reasons } from "./advice.tsx";
import { Loading, Notice } from "./states.tsx";
import { capitalize, type Tone } from "./status.tsx";

const notesMax = 3;

export function FailureNotice({ failure, tone = "error" }: { failure: Failure; tone?: Tone }) {
  return (
    <Notice tone={tone}>
      <strong>{capitalize(failure.what)}</strong>
      <Reasons reasons={[failure]} />
    </Notice>
  );
}

export function Notes({ notes, tone = "idle" }: { notes: readonly string[]; tone?: Tone }) {
  if (notes.length === 0) return null;
  return (
    <Notice tone={tone}>
      {notes.slice(0, notesMax).map((note) => (
        <p key={note}>
          <Advice text={note} />
        </p>
      ))}
      {notes.length > notesMax && <p>and {notes.length - notesMax} more</p>}
    </Notice>
  );
}

export function Answered<Value extends object>({
  answer: { value, failure },
  children,
}: {
  answer: Answer<Value & { readonly notes?: readonly string[] }>;
  children: (value: Value) => ReactNode;
}) {
  if (value === undefined && failure === undefined) return <Loading>Loading…</Loading>;
  return (
    <>
      {failure && <FailureNotice failure={failure} tone="warning" />}
      <Notes notes={value?.notes ?? []} tone="warning" />
      {value && children(value)}
    </>
  );
}
