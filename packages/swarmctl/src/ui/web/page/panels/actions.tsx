// Every change starts with a button here, and goes through the dialog that shows its plan.
import { createContext, type ReactNode, use, useEffect, useState } from "react";
import { type Action, actionTable } from "../../../../view-model/actions.ts";
import { useMirror, useRight } from "../data/live.ts";
import { PlanDialog } from "./plan-dialog.tsx";

const toastMs = 8000;
const StartAction = createContext<(action: Action) => void>(() => undefined);

/** Owns the dialog, which must stay open even if a live update removes the button that opened it. */
export function ActionScope({ children }: { children: ReactNode }) {
  const [action, setAction] = useState<Action>();
  const [message, setMessage] = useState("");
  useEffect(() => {
    if (message === "") return;
    const timer = setTimeout(() => setMessage(""), toastMs);
    return () => clearTimeout(timer);
  }, [message]);
  const close = () => setAction((current) => (current === action ? undefined : current));
  return (
    <StartAction value={setAction}>
      {children}
      {action && <PlanDialog initial={action} onClose={close} onAnswer={setMessage} />}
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
}: {
  action: Action;
  label?: string;
  /** Tells the buttons of a list apart for screen readers. */
  of?: string;
}) {
  const start = use(StartAction);
  const isLive = useMirror(({ connection }) => connection.state === "live");
  if (!useRight(actionTable[action.kind].right)) return null;
  return (
    <button
      type="button"
      className="button"
      aria-label={of && `${label}: ${of}`}
      disabled={!isLive}
      onClick={() => start(action)}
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
