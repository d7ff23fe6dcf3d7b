// The inputs above an action's plan.
import { type KeyboardEvent, useState } from "react";
import { type Action, type Edits, isCommand } from "../../../../view-model/actions.ts";
import { Answered } from "../components/answer.tsx";
import { verbatim } from "../components/verbatim.ts";
import { useRow } from "../data/live.ts";
import { useQuery } from "../data/query.ts";
import { CommandFields } from "./command-fields.tsx";

interface FieldsProps {
  readonly initial: Action;
  /** Receives undefined while a number is invalid. */
  readonly onChange: (action: Action | undefined) => void;
}

export function ActionFields({ initial, onChange }: FieldsProps) {
  if (isCommand(initial)) return <CommandFields initial={initial} onChange={onChange} />;
  switch (initial.kind) {
    case "scale":
      return (
        <label className="stack labeled">
          Replicas
          <input
            className="field"
            type="number"
            min={0}
            required
            defaultValue={initial.replicas}
            onFocus={({ target }) => target.select()}
            onChange={({ target: { validity, valueAsNumber: replicas } }) =>
              onChange(validity.valid ? { ...initial, replicas } : undefined)
            }
          />
        </label>
      );
    case "image":
      return (
        <label className="stack labeled">
          Image
          <input
            {...verbatim}
            className="field"
            required
            defaultValue={initial.image}
            onChange={({ target }) => onChange({ ...initial, image: target.value.trim() })}
          />
        </label>
      );
    case "drain":
      return (
        <label className="row">
          <input
            type="checkbox"
            defaultChecked={initial.movesVolumes}
            // A retry continues a drain that moves its volumes.
            disabled={initial.movesVolumes}
            onChange={({ target }) => onChange({ ...initial, movesVolumes: target.checked })}
          />
          <span>
            Move volumes (--move-volumes).{" "}
            <span className="muted">Each task stops while its data is copied.</span>
          </span>
        </label>
      );
    case "environment":
      return (
        <Variables
          id={initial.serviceId}
          onChange={(edits) => onChange({ ...initial, ...edits })}
        />
      );
    case "label":
      return (
        <Labels id={initial.nodeId} onChange={(edits) => onChange({ ...initial, ...edits })} />
      );
    default:
      return null;
  }
}

interface EditorProps {
  readonly id: string;
  readonly onChange: (edits: Edits) => void;
}

function Variables({ id, onChange }: EditorProps) {
  return (
    <Answered answer={useQuery("variables", { serviceId: id })}>
      {({ names }) => (
        <>
          <p className="muted">Current values are hidden. Leave a field empty to keep its value.</p>
          <Pairs
            noun="variable"
            present={names.map((name) => [name, ""])}
            hint="unchanged"
            onChange={onChange}
          />
        </>
      )}
    </Answered>
  );
}

function Labels({ id, onChange }: EditorProps) {
  const present = Object.entries(useRow("nodes", id)?.labels ?? {}).sort();
  return <Pairs noun="label" present={present} hint="" onChange={onChange} />;
}

interface Pair {
  readonly id: number;
  readonly name: string;
  readonly value: string;
  /** The value that means no change. Undefined for a new entry. */
  readonly initial?: string;
  readonly isRemoved?: boolean;
}

interface PairsProps extends Pick<EditorProps, "onChange"> {
  readonly noun: string;
  readonly present: readonly (readonly [string, string])[];
  /** The placeholder of an existing entry's value. */
  readonly hint: string;
}

function Pairs({ noun, present, hint, onChange }: PairsProps) {
  const [pairs, setPairs] = useState<readonly Pair[]>(() => [
    ...present.map(([name, value], id) => ({ id, name, value, initial: value })),
    { id: present.length, name: "", value: "" },
  ]);
  const change = (pair: Pair): void => {
    const next = pairs.with(pair.id, pair);
    // There is always an empty row for the next entry.
    setPairs(next.at(-1)?.name ? [...next, { id: next.length, name: "", value: "" }] : next);
    const changed = next.filter(
      ({ initial, isRemoved, name, value }) => name && !isRemoved && value !== initial,
    );
    onChange({
      set: changed.map(({ name, value }) => `${name}=${value}`),
      remove: next.filter(({ isRemoved }) => isRemoved).map(({ name }) => name),
    });
  };
  return pairs.map((pair) => {
    const { id, initial, isRemoved = false, name, value } = pair;
    const isNew = initial === undefined;
    return (
      <div className="pair" key={id} data-removed={isRemoved}>
        {isNew ? (
          <input
            {...verbatim}
            className="field"
            aria-label={`New ${noun}`}
            placeholder={`New ${noun}`}
            pattern="[^=\s]+"
            title="A name without spaces or ="
            required={value !== ""}
            value={name}
            onChange={({ target }) => change({ ...pair, name: target.value })}
          />
        ) : (
          <code>{name}</code>
        )}
        {/* An input element would silently drop the line breaks of a pasted certificate. */}
        <textarea
          {...verbatim}
          className="field"
          rows={value.includes("\n") ? 3 : 1}
          aria-label={`Value of ${name || `the next ${noun}`}`}
          placeholder={isNew ? "Value" : isRemoved ? "removed" : hint}
          disabled={isRemoved}
          value={value}
          onChange={({ target }) => change({ ...pair, value: target.value })}
          onKeyDown={submitOnEnter}
        />
        {!isNew && (
          <button
            type="button"
            className="button"
            aria-label={`${isRemoved ? "Keep" : "Remove"} ${name}`}
            onClick={() => change({ ...pair, isRemoved: !isRemoved })}
          >
            {isRemoved ? "Keep" : "Remove"}
          </button>
        )}
      </div>
    );
  });
}

function submitOnEnter(event: KeyboardEvent<HTMLTextAreaElement>): void {
  if (event.key !== "Enter" || event.shiftKey || event.nativeEvent.isComposing) return;
  event.preventDefault();
  event.currentTarget.form?.requestSubmit();
}
