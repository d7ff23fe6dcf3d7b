import { useState } from "react";
import { decodeText, notText } from "../../../../base/parse/decode-text.ts";
import type { ProjectAction } from "../../../../view-model/areas/project.ts";
import { messageBytesMax } from "../../protocol/messages.ts";
import { Notice } from "../components/states.tsx";
import { verbatim } from "../components/verbatim.ts";
import type { Props } from "./fields.ts";

export function DeployFields({ initial, onChange }: Props<ProjectAction>) {
  const [action, setAction] = useState(initial);
  const edit = (changes: Partial<typeof initial>): void => {
    setAction({ ...action, ...changes });
    onChange({ ...action, ...changes });
  };
  return (
    <>
      <label className="row">
        Stack
        <input
          {...verbatim}
          className="field grow"
          required
          defaultValue={initial.stack}
          onChange={({ target }) => edit({ stack: target.value.trim() })}
        />
      </label>
      <FileText
        label="Compose file"
        rows={10}
        required
        value={action.file}
        onChange={(file) => edit({ file })}
      />
      <FileText
        label="Variables"
        placeholder="NAME=value, as in a .env file"
        rows={2}
        value={action.variables}
        onChange={(variables) => edit({ variables })}
      />
      <label className="row">
        Message
        <input
          className="field grow"
          placeholder="For the history"
          onChange={({ target }) => edit({ message: target.value })}
        />
      </label>
      <label className="row">
        <input type="checkbox" onChange={({ target }) => edit({ prunes: target.checked })} />
        Remove what is no longer in the file (--prune)
      </label>
    </>
  );
}

interface FileTextProps {
  readonly label: string;
  readonly placeholder?: string;
  readonly rows: number;
  readonly required?: boolean;
  readonly value: string;
  readonly onChange: (text: string) => void;
}

/** Text that is pasted or uploaded. */
function FileText({ label, onChange, ...attributes }: FileTextProps) {
  const [problem, setProblem] = useState("");
  const upload = async (file: File): Promise<void> => {
    if (file.size > messageBytesMax) return setProblem(`${file.name} is larger than 1 MiB.`);
    const text = decodeText(new Uint8Array(await file.arrayBuffer()));
    setProblem(
      text === undefined ? `Cannot use ${file.name}: ${notText.why}; ${notText.remedy}.` : "",
    );
    if (text !== undefined) onChange(text);
  };
  return (
    <div className="stack labeled">
      <div className="row spread">
        <span aria-hidden="true">{label}</span>
        <label className="button">
          Upload
          <input
            className="visually-hidden"
            type="file"
            aria-label={`Upload ${label}`}
            onChange={({ target }) => {
              const [file] = target.files ?? [];
              // Otherwise, choosing the same file after an edit would not load it again.
              target.value = "";
              if (file) upload(file).catch(() => setProblem(`Cannot read ${file.name}.`));
            }}
          />
        </label>
      </div>
      <textarea
        {...verbatim}
        {...attributes}
        className="field code"
        wrap="off"
        aria-label={label}
        onChange={({ target }) => onChange(target.value)}
      />
      {problem && <Notice tone="error">{problem}</Notice>}
    </div>
  );
}
