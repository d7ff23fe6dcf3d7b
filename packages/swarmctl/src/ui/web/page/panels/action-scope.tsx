// Holds the open dialog, and announces the actions that end without one.
import { type ReactNode, useCallback, useEffect, useState } from "react";
import { actionTable } from "../../../../view-model/actions.ts";
import { Dialog } from "../components/dialog.tsx";
import { LoadFailure } from "../components/error-boundary.tsx";

import { type Start, StartAction } from "./actions.tsx";
import type { Opening } from "./plan-dialog.tsx";

const toastMs = 8000;
const toastsMax = 4;
let lastKey = 0;

type Module = typeof import("./plan-dialog.tsx");

interface Opened {
  readonly opening: Opening;
  /** Undefined if the dialog could not be loaded. */
  readonly module: Module | undefined;
  /** A button in the dialog starts another action, which must not inherit its state. */
  readonly key: number;
}

/** Owns the dialog, which must stay open even if a live update removes the button that opened it. */
export function ActionScope({ children }: { children: ReactNode }) {
  const [opened, setOpened] = useState<Opened>();
  const [unseen, setUnseen] = useState<readonly Opening[]>([]);
  const open = useCallback(async (opening: Opening) => {
    const module = await import("./plan-dialog.tsx").catch(() => undefined);
    lastKey += 1;
    setOpened({ opening, module, key: lastKey });
  }, []);
  const start = useCallback<Start>(
    (initial, options) => void open({ ...options, initial }),
    [open],
  );
  const forget = useCallback(
    (it: Opening) => setUnseen((all) => all.filter((other) => other !== it)),
    [],
  );
  const close = () => setOpened((current) => (current === opened ? undefined : current));
  return (
    <StartAction value={start}>
      {children}
      {opened?.module && (
        <opened.module.PlanDialog
          key={opened.key}
          opening={opened.opening}
          onClose={close}
          onUnseen={(it) => setUnseen((all) => [...all, it].slice(-toastsMax))}
        />
      )}
      {opened && !opened.module && (
        <Dialog title={actionTable[opened.opening.initial.kind].label} onClose={close}>
          <LoadFailure />
        </Dialog>
      )}
      <div className="toast" role="status">
        {unseen.map((it, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a toast has no state.
          <Toast key={index} opening={it} onOpen={open} onForget={forget} />
        ))}
      </div>
    </StartAction>
  );
}

interface ToastProps {
  readonly opening: Opening;
  readonly onOpen: (opening: Opening) => void;
  readonly onForget: (opening: Opening) => void;
}

/** Announces an action that has ended after its dialog was closed. Only a plain success disappears by itself. */
function Toast({ opening, onForget, onOpen }: ToastProps) {
  const { outcome, steps = [], title } = opening.ended ?? {};
  const verdict = outcome?.ok ? outcome.value : undefined;
  const isPlain =
    verdict?.tone === "ok" && !verdict.copy && !steps.some(({ kind }) => kind === "warning");
  useEffect(() => {
    if (!isPlain) return;
    const timer = setTimeout(() => onForget(opening), toastMs);
    return () => clearTimeout(timer);
  }, [isPlain, opening, onForget]);
  const show = (): void => {
    onForget(opening);
    onOpen(opening);
  };
  return (
    <p>
      <span>{verdict?.text ?? `${title}: ${outcome?.ok === false && outcome.failure.what}`}</span>
      <button type="button" className="button" onClick={show}>
        Details
      </button>
      {!isPlain && (
        <button type="button" className="button" onClick={() => onForget(opening)}>
          Dismiss
        </button>
      )}
    </p>
  );
}
