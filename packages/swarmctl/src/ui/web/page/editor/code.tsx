// CodeMirror, for one Compose file. Tab is left to the browser, so that the editor cannot trap the keyboard.
import { autocompletion, type CompletionSource } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { indentService, syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, lintGutter, setDiagnostics } from "@codemirror/lint";
import type { Extension, Text } from "@codemirror/state";
import {
  EditorView,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  placeholder,
} from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { useEffect, useEffectEvent, useLayoutEffect, useRef } from "react";
import type { FileProblem } from "../../../../view-model/areas/project.ts";
import type { ViewSession } from "../../../../view-model/session.ts";
import { useLive } from "../data/live.ts";
import { findIndent, findKeyPath } from "./key-path.ts";

interface Props {
  readonly path: string;
  readonly text: string;
  /** Of all files. */
  readonly problems: readonly FileProblem[] | undefined;
  /** The problem that the user has chosen last. */
  readonly chosen: FileProblem | undefined;
  readonly onChange: (text: string) => void;
}

export function Code({ chosen, onChange, path, problems, text }: Props) {
  const { session } = useLive();
  const parent = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const read = useEffectEvent(() => text);
  const write = useEffectEvent((next: string) => {
    if (next !== text) onChange(next);
  });
  useLayoutEffect(() => {
    const listener = EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) write(state.doc.toString());
    });
    const extensions = [listExtensions(session, path), listener];
    const created = new EditorView({ doc: read(), extensions, parent: parent.current as Element });
    // The page's shortcuts are ordinary characters here.
    created.dom.addEventListener("keydown", (event) => event.stopPropagation());
    view.current = created;
    return () => created.destroy();
  }, [session, path]);
  useLayoutEffect(() => {
    const doc = view.current?.state.doc;
    if (doc && doc.toString() !== text)
      view.current?.dispatch({ changes: { from: 0, to: doc.length, insert: text } });
  }, [text]);
  useEffect(() => {
    const state = view.current?.state;
    const own = problems?.filter((it) => it.path === path) ?? [];
    if (state)
      view.current?.dispatch(
        setDiagnostics(
          state,
          own.map((it) => toDiagnostic(state.doc, it)),
        ),
      );
  }, [problems, path]);
  useEffect(() => {
    if (chosen?.path !== path || !view.current) return;
    const anchor = toDiagnostic(view.current.state.doc, chosen).from;
    view.current.dispatch({ selection: { anchor }, scrollIntoView: true });
    view.current.focus();
  }, [chosen, path]);
  return <div className="code-editor" ref={parent} />;
}

function listExtensions(session: ViewSession, path: string): Extension {
  return [
    lintGutter(),
    lineNumbers(),
    history(),
    highlightSpecialChars(),
    yaml(),
    // The grammar's own indentation returns to the margin after a key without a value.
    indentService.of((context, at) => findIndent(context.lineAt(at, -1).text)),
    syntaxHighlighting(classHighlighter),
    autocompletion({ override: [completeKeys(session)], icons: false, maxRenderedOptions: 8 }),
    placeholder("Paste or upload a Compose file"),
    keymap.of([...defaultKeymap, ...historyKeymap]),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({ "aria-label": path, tabindex: "0" }),
  ];
}

function completeKeys(session: ViewSession): CompletionSource {
  return async ({ explicit, pos, state }) => {
    const line = state.doc.lineAt(pos);
    const [, indent, word = ""] =
      /^( *(?:- +)?)(\w[\w.-]*)?$/.exec(state.sliceDoc(line.from, pos)) ?? [];
    if (indent === undefined || (word === "" && !explicit)) return null;
    const from = pos - word.length;
    const outcome = await session.query("composeKeys", {
      path: findKeyPath(state.sliceDoc(0, from)),
    });
    const hasRest = state.sliceDoc(pos, line.to).trim() !== "";
    const options = (outcome.ok ? outcome.value : []).map(({ key, summary }) => ({
      label: key,
      // Only labels have a summary, and in a list they are written as NAME=VALUE.
      apply: key + (hasRest ? "" : summary && indent.includes("-") ? "=" : ": "),
      ...(summary && { info: summary }),
    }));
    return { from, options, validFor: /^[\w.-]*$/ };
  };
}

function toDiagnostic(doc: Text, { column, isError, line, text }: FileProblem): Diagnostic {
  const { from, to } = doc.line(Math.min(Math.max(line, 1), doc.lines));
  const start = Math.min(from + Math.max(column - 1, 0), to);
  return { from: start, to, severity: isError ? "error" : "warning", message: text };
}
