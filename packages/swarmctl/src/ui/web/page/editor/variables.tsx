// The table of a stack's variables, with the draft's changes.
import { parseEnvFile } from "@swarmkit/spec/compose";
import { useState } from "react";
import {
  isSameVariable,
  type VariableEdit,
  type VariableRow,
} from "../../../../view-model/areas/project.ts";
import { Notice } from "../components/states.tsx";
import { verbatim } from "../components/verbatim.ts";
import type { Editing } from "./draft.ts";
import { Upload } from "./upload.tsx";
import { type Entry, isSubmit, Variable } from "./variable-row.tsx";

/** `missing` has the names that the files need. Each gets a row with an empty field. */
export function Variables({
  editing,
  missing = [],
}: {
  editing: Editing;
  missing?: readonly string[] | undefined;
}) {
  const { change, draft, project, stack } = editing;
  const [problem, setProblem] = useState("");
  const entries = new Map<string, Entry>();
  const put = ({ file, name }: VariableEdit, part: Partial<Entry>): void => {
    const key = `${file}\n${name}`;
    entries.set(key, { ...entries.get(key), name, file, ...part });
  };
  for (const name of missing) put({ name, file: "" }, {});
  for (const stored of project.variables) if (!stored.isRemoved) put(stored, { stored });
  for (const edit of draft.variables) put(edit, { edit });
  const replace = (old: readonly VariableEdit[], added: readonly VariableEdit[]): void => {
    const others = draft.variables.filter((it) => !old.some((one) => isSameVariable(it, one)));
    change({ variables: [...others, ...added] });
  };
  return (
    <>
      {entries.size > 0 && (
        <table className="variables" aria-label="Variables">
          <tbody>
            {[...entries]
              .sort(([left], [right]) => (left < right ? -1 : 1))
              .map(([key, entry]) => (
                <Variable
                  key={key}
                  stack={stack}
                  entry={entry}
                  onEdit={(edit) => replace([entry], edit ? [edit] : [])}
                  onProblem={setProblem}
                />
              ))}
          </tbody>
        </table>
      )}
      <AddVariables
        files={[...new Set(project.variables.map(({ file }) => file))].filter(Boolean)}
        onAdd={(given) => {
          const added = given.map((it) => toStored(it, project.variables));
          replace(added, added);
        }}
        onProblem={setProblem}
      />
      {problem && <Notice tone="error">{problem}</Notice>}
    </>
  );
}

/** As with `stack env set`, a name that only an env file has is changed there. */
function toStored(edit: VariableEdit, stored: readonly VariableRow[]): VariableEdit {
  const [only, another] = stored.filter((it) => it.name === edit.name && !it.isRemoved);
  return only && !another && edit.file === "" && !edit.isImported
    ? { ...edit, file: only.file }
    : edit;
}

interface AddProps {
  /** The env files that have variables of their own. */
  readonly files: readonly string[];
  readonly onAdd: (edits: readonly VariableEdit[]) => void;
  readonly onProblem: (problem: string) => void;
}

function AddVariables({ files, onAdd, onProblem }: AddProps) {
  const [text, setText] = useState("");
  const [file, setFile] = useState("");
  const add = (given: string, isUpload: boolean): void => {
    const pairs = parse(given);
    onProblem(typeof pairs === "string" ? pairs : "");
    if (typeof pairs === "string" || pairs.length === 0) return;
    const isImported = isUpload || pairs.length > 1;
    onAdd(pairs.map(([name, value]) => ({ name, file, value, isImported })));
    if (!isUpload) setText("");
  };
  return (
    <fieldset
      className="card-body row add-variables"
      aria-label="Add variables"
      // A user who goes straight to Deploy expects the line to count.
      onBlur={({ currentTarget, relatedTarget }) => {
        if (text !== "" && !currentTarget.contains(relatedTarget)) add(text, false);
      }}
    >
      <textarea
        {...verbatim}
        className="field code grow"
        rows={1}
        aria-label="New variables"
        placeholder="NAME=value"
        value={text}
        onChange={({ target }) => setText(target.value)}
        onKeyDown={(event) => {
          if (!isSubmit(event)) return;
          event.preventDefault();
          add(text, false);
        }}
      />
      {files.length > 0 && (
        <select
          className="field"
          aria-label="Env file"
          onChange={({ target }) => setFile(target.value)}
        >
          {["", ...files].map((it) => (
            <option key={it} value={it}>
              {it || ".env"}
            </option>
          ))}
        </select>
      )}
      <button type="button" className="button" onClick={() => add(text, false)}>
        Add
      </button>
      <Upload label="Upload .env" onText={(given) => add(given, true)} onProblem={onProblem} />
    </fieldset>
  );
}

/** Returns the names with their values, or what is wrong with the text. */
function parse(text: string): readonly (readonly [string, string])[] | string {
  const parsed = parseEnvFile(text, () => undefined);
  if (!parsed.ok) return `Line ${parsed.line} cannot be used: ${parsed.why}; ${parsed.remedy}.`;
  const [unset] = parsed.unset;
  if (unset)
    return `Line ${unset.line} refers to a variable that no earlier line sets; for a literal dollar sign, put the value in single quotes.`;
  if (parsed.variables.size === 0 && text.trim() !== "")
    return "Write each variable as NAME=value.";
  return [...parsed.variables];
}
