// Every change starts with a button here, and goes through the dialog that shows its plan.
import { createContext, type ReactNode, use, useCallback, useEffect, useState } from "react";
import { type Action, actionTable } from "../../../../view-model/actions.ts";
import type { StartOptions } from "../data/apply.ts";
import { useMirror, useRight } from "../data/live.ts";

const toastMs = 8000;

type Start = (action: Action, options?: StartOptions) => void;

interface Opened extends StartOptions {
  readonly initial: Action;
  readonly PlanDialog: typeof import("./plan-dialog.tsx").PlanDialog;
  /** A button in the dialog starts another action, which must not inherit its state. */
  readonly key: number;
}

const StartAction = createContext<Start>(() => undefined);

/** Returns a function that opens the dialog with an action's plan. */
export function useAction(): Start {
  return use(StartAction);
}

/** Owns the dialog, which must stay open even if a live update removes the button that opened it. */
export function ActionScope({ children }: { children: ReactNode }) {
  const [opened, setOpened] = useState<Opened>();
  const start = useCallback<Start>((initial, options) => {
    import("./plan-dialog.tsx").then(
      ({ PlanDialog }) =>
        setOpened((old) => ({ ...options, initial, PlanDialog, key: (old?.key ?? 0) + 1 })),
      () => setMessage("The dialog could not be loaded. Reload the page."),
    );
  }, []);
  const [message, setMessage] = useState("");
  useEffect(() => {
    if (message === "") return;
    const timer = setTimeout(() => setMessage(""), toastMs);
    return () => clearTimeout(timer);
  }, [message]);
  const close = () => setOpened((current) => (current === opened ? undefined : current));
  return (
    <StartAction value={start}>
      {children}
      {opened && (
        <opened.PlanDialog
          key={opened.key}
          initial={opened.initial}
          isReady={opened.isReady}
          onEnd={opened.onEnd}
          onClose={close}
          onAnswer={setMessage}
        />
      )}
      <div className="toast" role="status">
        {message && <p>{message}</p>}
      </div>
    </StartAction>
  );
}

export function ActionButton({
  action,
  label = actionTable[action.kind].label,
  of,
  isPrimary = false,
  ...options
}: StartOptions & {
  isPrimary?: boolean;
  action: Action;
  label?: string;
  /** Tells the buttons of a list apart for screen readers. */
  of?: string;
}) {
  const start = useAction();
  const isLive = useMirror(({ connection }) => connection.state === "live");
  if (!useRight(actionTable[action.kind].right)) return null;
  return (
    <button
      type="button"
      className={isPrimary ? "button primary" : "button"}
      aria-label={of && `${label}: ${of}`}
      disabled={!isLive}
      onClick={() => start(action, options)}
    >
      {label}
    </button>
  );
}

/** Draining a node again repeats its failed moves. Renders nothing if it has none. */
export function RetryMoves({ nodeId }: { nodeId: string }) {
  const hasFailed = useMirror(({ nodes }) => nodes.rows.get(nodeId)?.hasFailedMoves);
  return (
    hasFailed && (
      <ActionButton action={{ kind: "drain", nodeId, movesVolumes: true }} label="Retry moves" />
    )
  );
}
