// The Compose files, each in a tab, and their problems.
import { useState } from "react";
import {
  type DraftFile,
  type FileProblem,
  fromExact,
  type Lint,
  pastedFile,
} from "../../../../view-model/areas/project.ts";
import { Advice } from "../components/advice.tsx";
import { FailureNotice } from "../components/answer.tsx";
import { Icon } from "../components/icon.tsx";
import { Loading, Notice } from "../components/states.tsx";
import { useQuery } from "../data/query.ts";
import { Code } from "./code.tsx";
import type { Editing } from "./draft.ts";
import { Upload } from "./upload.tsx";

const emptyFile: DraftFile = { path: pastedFile, original: "", text: "" };

export function FilesCard({ editing, lint }: { editing: Editing; lint: Lint | undefined }) {
  const { change, draft, project, stack } = editing;
  const [wanted, setWanted] = useState("");
  const [chosen, setChosen] = useState<FileProblem>();
  const [problem, setProblem] = useState("");
  const digest = project.files?.digest;
  const isStored = !draft.isPasted && digest !== undefined;
  const { failure, value } = useQuery("composeFiles", isStored ? { stack, digest } : undefined);
  const stored =
    value === undefined ? [] : fromExact(value).map((it) => ({ ...it, original: it.text }));
  const files = draft.files.length > 0 ? draft.files : draft.isPasted ? [emptyFile] : stored;
  const file = files.find(({ path }) => path === wanted) ?? files[0];
  if (!file)
    return failure ? <FailureNotice failure={failure} /> : <Loading>Loading the files…</Loading>;
  const write = (text: string) =>
    change({ files: files.map((it) => (it === file ? { ...it, text } : it)) });
  const open = (path: string, at?: FileProblem): void => {
    setWanted(path);
    setChosen(at && { ...at });
  };
  return (
    <section className="card" aria-label="Compose files">
      <div className="card-head">
        <div className="row file-tabs">
          {files.map(({ original, path, text }) => (
            <button
              key={path}
              type="button"
              className="button quiet"
              aria-pressed={path === file.path}
              onClick={() => open(path)}
            >
              {path === "-" ? "Standard input" : path}
              {text !== original && !draft.isPasted && <span role="img" aria-label="changed" />}
            </button>
          ))}
        </div>
        <Upload
          label="Upload"
          of="Compose file"
          onText={(text) => write(text.replace(/\r\n?/g, "\n"))}
          onProblem={setProblem}
        />
      </div>
      {problem && <Notice tone="error">{problem}</Notice>}
      <Code
        path={file.path}
        text={file.text}
        problems={lint?.problems}
        chosen={chosen}
        onChange={write}
      />
      {lint && (
        <Problems
          problems={lint.problems}
          hasTabs={files.length > 1}
          onChoose={(it) => open(it.path, it)}
        />
      )}
    </section>
  );
}

interface ProblemsProps {
  readonly problems: readonly FileProblem[];
  readonly hasTabs: boolean;
  readonly onChoose: (problem: FileProblem) => void;
}

function Problems({ hasTabs, onChoose, problems }: ProblemsProps) {
  const sorted = problems.toSorted((left, right) => +right.isError - +left.isError);
  return (
    <div className="file-problems">
      <p role="status" className={problems.length > 0 ? "visually-hidden" : "row muted"}>
        <Icon name="check" tone="ok" />
        {problems.length > 0 ? `Problems found: ${problems.length}` : "No problems found"}
      </p>
      <ul>
        {sorted.map((it) => (
          <li key={`${it.path} ${it.line} ${it.column} ${it.text}`}>
            <Icon name="alert" tone={it.isError ? "error" : "warning"} />
            <p>
              <span className="visually-hidden">{it.isError ? "Error: " : "Warning: "}</span>
              {it.line > 0 && (
                <button type="button" onClick={() => onChoose(it)}>
                  {hasTabs ? `${it.path}:${it.line}` : `Line ${it.line}`}
                </button>
              )}
              <Advice text={it.text} />
            </p>
          </li>
        ))}
      </ul>
    </div>
  );
}
