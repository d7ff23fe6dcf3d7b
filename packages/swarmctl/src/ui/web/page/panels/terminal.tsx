// A separate bundle, because xterm is as large as the rest of the page.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal as Xterm } from "@xterm/xterm";
import { type RefObject, useEffect, useRef } from "react";
import type { ConsoleListener } from "../../../../view-model/session.ts";
import { useLive } from "../data/live.ts";

const scrollbackLinesMax = 5000;

interface TerminalProps {
  readonly taskId: string;
  readonly container: string | undefined;
  /** Receives the focus on Shift+Tab. The shell needs Tab and Escape. */
  readonly exit: RefObject<HTMLElement | null>;
  readonly onEnd: ConsoleListener["onEnd"];
}

export function Terminal({ taskId, container, exit, onEnd }: TerminalProps) {
  const { session } = useLive();
  const element = useRef<HTMLDivElement>(null);
  const xterm = useRef<Xterm>(null);
  // Off by default, because this mode ignores the input of some on-screen keyboards.
  const setScreenReaderMode = (isOn: boolean): void => {
    if (xterm.current) xterm.current.options.screenReaderMode = isOn;
  };
  useEffect(() => {
    const parent = element.current;
    if (parent === null) return;
    const style = getComputedStyle(parent);
    const terminal = new Xterm({
      fontFamily: style.getPropertyValue("--mono"),
      fontSize: 13,
      scrollback: scrollbackLinesMax,
      minimumContrastRatio: 4.5,
      theme: { background: style.getPropertyValue("--terminal").trim(), foreground: style.color },
      // A container's output must not navigate the browser.
      linkHandler: { activate: () => undefined },
    });
    xterm.current = terminal;
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    terminal.open(parent);
    fit.fit();
    const shell = session.openConsole(
      { taskId, container, columns: terminal.cols, rows: terminal.rows },
      { onData: (bytes) => new Promise((done) => terminal.write(bytes, done)), onEnd },
    );
    terminal.onData((text) => shell.write(new TextEncoder().encode(text)));
    terminal.onBinary((text) => shell.write(Uint8Array.from(text, (byte) => byte.charCodeAt(0))));
    terminal.onResize(({ cols, rows }) => shell.resize({ columns: cols, rows }));
    terminal.attachCustomKeyEventHandler((event) => {
      if (event.key !== "Tab") return true;
      event.preventDefault();
      if (event.shiftKey && event.type === "keydown") exit.current?.focus();
      return !event.shiftKey;
    });
    terminal.focus();
    const observer = new ResizeObserver(() => fit.fit());
    observer.observe(parent);
    return () => {
      observer.disconnect();
      shell.close();
      terminal.dispose();
    };
  }, [session, taskId, container, exit, onEnd]);
  return (
    <>
      <div className="caption row spread">
        <label className="row">
          <input type="checkbox" onChange={({ target }) => setScreenReaderMode(target.checked)} />
          Screen reader mode
        </label>
        <span>
          <kbd>Shift+Tab</kbd> leaves the console
        </span>
      </div>
      <div className="console">
        <div ref={element} />
      </div>
    </>
  );
}
