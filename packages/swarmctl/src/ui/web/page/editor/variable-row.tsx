// One variable. Its stored value is fetched only when the user asks to see it.
import { type KeyboardEvent, useState } from "react";
import {
  fromExact,
  type VariableEdit,
  type VariableRow,
} from "../../../../view-model/areas/project.ts";
import { Badge, type Tone } from "../components/status.tsx";
import { Time } from "../components/text.tsx";
import { verbatim } from "../components/verbatim.ts";
import { useLive } from "../data/live.ts";

export interface Entry extends Pick<VariableRow, "file" | "name"> {
  readonly stored?: VariableRow | undefined;
  readonly edit?: VariableEdit | undefined;
}

interface Props {
  readonly stack: string;
  readonly entry: Entry;
  /** Undefined undoes the edit. */
  readonly onEdit: (edit: VariableEdit | undefined) => void;
  readonly onProblem: (problem: string) => void;
}

export function Variable({ entry, onEdit, onProblem, stack }: Props) {
  const { edit, file, name, stored } = entry;
  const { session } = useLive();
  const [isOpen, setOpen] = useState(false);
  const [revealed, setRevealed] = useState<{ value?: string; at?: number | undefined }>();
  const known = revealed?.at === stored?.updatedAt ? revealed?.value : undefined;
  const shown = revealed && (edit ? edit.value : known);
  const isRemoved = edit !== undefined && edit.value === undefined;
  const hasField = isOpen || (!stored && !edit?.value);
  const show = async (): Promise<void> => {
    if (shown !== undefined) return setRevealed(undefined);
    if (edit) return setRevealed({});
    const outcome = await session.query("variableValue", { stack, name, file });
    onProblem(outcome.ok ? "" : `Cannot show ${name}: ${outcome.failure.why}.`);
    if (outcome.ok) setRevealed({ value: fromExact(outcome.value), at: stored?.updatedAt });
  };
  const undo = (): void => {
    setOpen(false);
    onEdit(undefined);
  };
  const remove = (): void => {
    setOpen(false);
    onEdit({ name, file });
  };
  const button = (label: string, onClick: () => void) => (
    <button
      type="button"
      className="button quiet"
      aria-label={`${label}: ${name}`}
      onClick={onClick}
    >
      {label}
    </button>
  );
  return (
    <tr data-removed={isRemoved}>
      <Heading entry={entry} />
      <td>
        {hasField ? (
          <ValueField
            name={name}
            value={edit?.value ?? known ?? ""}
            placeholder={stored && !edit ? "New value" : "Value"}
            takesFocus={isOpen}
            onChange={(value) => {
              setOpen(true);
              onEdit({ name, file, value });
            }}
            onClose={() => setOpen(false)}
          />
        ) : (
          !isRemoved && <Value text={shown} />
        )}
      </td>
      <td>
        {!hasField &&
          !isRemoved &&
          button(shown === undefined ? "Show" : "Hide", () => void show())}
        {(stored || edit?.value) &&
          !isRemoved &&
          button(isOpen ? "Done" : "Change", () => setOpen(!isOpen))}
        {(edit || stored) && button(edit ? "Undo" : "Remove", edit ? undo : remove)}
      </td>
    </tr>
  );
}

function Heading({ entry }: { entry: Entry }) {
  const { edit, file, name, stored } = entry;
  const status = statusOf(entry);
  return (
    <th scope="row">
      <div className="row">
        <code>{name}</code>
        {status && <Badge tone={status[0]} label={status[1]} />}
      </div>
      <small className="muted">
        {[file, !edit && stored?.author].filter(Boolean).join(" · ")}
        {stored && !edit && (
          <>
            {" · "}
            <Time at={stored.updatedAt} />
          </>
        )}
      </small>
    </th>
  );
}

function statusOf({ edit, stored }: Entry): readonly [Tone, string] | undefined {
  if (edit === undefined && stored?.isLeftOver) return ["warning", "Not rolled back"];
  if (edit === undefined) return stored ? undefined : ["error", "Not set"];
  if (edit.value === undefined) return ["warning", "Removed"];
  return ["busy", stored ? "Changed" : "New"];
}

function Value({ text }: { text: string | undefined }) {
  if (text === "") return <span className="muted">Empty</span>;
  if (text !== undefined) return <pre>{text}</pre>;
  return (
    <span className="muted" role="img" aria-label="Hidden">
      ••••••••
    </span>
  );
}

interface FieldProps {
  readonly name: string;
  readonly value: string;
  readonly placeholder: string;
  readonly takesFocus: boolean;
  readonly onChange: (value: string) => void;
  readonly onClose: () => void;
}

/** A text area, because an input would drop the line breaks of a pasted key. */
function ValueField({ name, onChange, onClose, takesFocus, ...attributes }: FieldProps) {
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    if (!isSubmit(event) && event.key !== "Escape") return;
    event.preventDefault();
    event.currentTarget.closest("tr")?.querySelector("button")?.focus();
    onClose();
  };
  return (
    <textarea
      {...verbatim}
      {...attributes}
      className="field code"
      rows={1}
      aria-label={`Value of ${name}`}
      // biome-ignore lint/a11y/noAutofocus: the user has just asked for this field.
      autoFocus={takesFocus}
      onFocus={({ target }) => target.select()}
      onChange={({ target }) => onChange(target.value)}
      onKeyDown={onKeyDown}
    />
  );
}

export function isSubmit({ key, nativeEvent, shiftKey }: KeyboardEvent): boolean {
  return key === "Enter" && !shiftKey && !nativeEvent.isComposing;
}
