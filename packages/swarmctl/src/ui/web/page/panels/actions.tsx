// Every change starts with a button here, and goes through the dialog that shows its plan.
import { createContext, use } from "react";
import { type Action, actionTable } from "../../../../view-model/actions.ts";
import type { StartOptions } from "../data/apply.ts";
import { useMirror, useRight } from "../data/live.ts";

export type Start = (action: Action, options?: StartOptions) => void;

export const StartAction = createContext<Start>(() => undefined);

/** Returns a function that opens the dialog with an action's plan. */
function useAction(): Start {
  return use(StartAction);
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
