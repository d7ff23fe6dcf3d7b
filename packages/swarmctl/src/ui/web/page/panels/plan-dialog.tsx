import { useEffect, useRef, useState } from "react";
import type { Action, ActionPlan, PlanStep } from "../../../model/session.ts";
import { FailureNotice } from "../components/answer.tsx";
import { Dialog } from "../components/dialog.tsx";
import { Loading, Notice } from "../components/states.tsx";
import { Badge, type Tone } from "../components/status.tsx";
import { type Column, Table } from "../components/table.tsx";
import { useLive } from "../data/live.ts";
import type { Answer } from "../data/query.ts";

export const actionLabels: Readonly<Record<Action["kind"], string>> = {
  scale: "Scale",
  restart: "Restart",
  rollback: "Roll back",
  promote: "Promote",
  "run-job": "Run now",
  drain: "Drain",
  activate: "Activate",
};

/** The leader computes each plan, so wait for a pause in typing. */
const typingDelayMs = 200;
const stepTones: Readonly<Record<PlanStep["action"], Tone>> = {
  start: "ok",
  replace: "busy",
  move: "busy",
  stop: "error",
  wait: "warning",
};
const stepColumns: readonly Column<PlanStep>[] = [
  {
    title: "Step",
    width: 104,
    cell: ({ action }) => <Badge tone={stepTones[action]} label={action} />,
  },
  { title: "Task", cell: ({ task }) => task },
  { title: "Node", cell: ({ from, to }) => [...new Set([from, to])].filter(Boolean).join(" → ") },
];

interface PlanDialogProps {
  readonly initial: Action;
  readonly onClose: () => void;
  /** Receives the result, unless the dialog shows it. */
  readonly onAnswer: (message: string) => void;
}

export function PlanDialog({ initial, onClose, onAnswer }: PlanDialogProps) {
  const { session } = useLive();
  const form = useRef<HTMLFormElement>(null);
  const [action, setAction] = useState<Action | undefined>(initial);
  const [{ value: plan, failure }, setPlan] = usePlan(action);
  const [isApplying, setApplying] = useState(false);
  const apply = async (): Promise<void> => {
    if (action === undefined || plan === undefined || isApplying) return;
    setApplying(true);
    const outcome = await session.apply(action, plan.basis);
    setApplying(false);
    if (outcome.ok) {
      onAnswer(outcome.value);
      onClose();
    } else if (form.current === null) onAnswer(`${outcome.failure.what}: ${outcome.failure.why}`);
    else setPlan({ action, failure: outcome.failure });
  };
  return (
    <Dialog title={plan?.title ?? actionLabels[initial.kind]} onClose={onClose}>
      <form
        className="stack"
        ref={form}
        onSubmit={(event) => {
          event.preventDefault();
          void apply();
        }}
      >
        {initial.kind === "scale" && (
          <Replicas
            initial={initial.replicas}
            isLocked={isApplying}
            onChange={(replicas) =>
              setAction(replicas === undefined ? undefined : { ...initial, replicas })
            }
          />
        )}
        <div className="stack" aria-live="polite">
          {!action && <Notice tone="warning">Enter an integer of 0 or more.</Notice>}
          {action && !plan && !failure && <Loading>Computing the plan…</Loading>}
          {plan && <Plan plan={plan} />}
          {failure && <FailureNotice failure={failure} />}
        </div>
        <div className="dialog-foot">
          <button type="button" className="button" onClick={onClose}>
            {isApplying ? "Close" : "Cancel"}
          </button>
          {action && failure && (
            <button type="button" className="button" onClick={() => setAction({ ...action })}>
              Plan again
            </button>
          )}
          <button type="submit" className="button primary" disabled={!plan || isApplying}>
            {actionLabels[initial.kind]}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

/** Never returns the plan of an earlier action, which the user could confirm by mistake. */
function usePlan(action: Action | undefined) {
  const { session } = useLive();
  const [answer, setAnswer] = useState<Answer<ActionPlan> & { readonly action?: Action }>({});
  useEffect(() => {
    if (action === undefined) return;
    let isCanceled = false;
    const ask = async (): Promise<void> => {
      const outcome = await session.plan(action);
      if (!isCanceled) setAnswer({ ...outcome, action });
    };
    const timer = setTimeout(() => void ask(), action.kind === "scale" ? typingDelayMs : 0);
    return () => {
      isCanceled = true;
      clearTimeout(timer);
    };
  }, [session, action]);
  const current: Answer<ActionPlan> = answer.action === action ? answer : {};
  return [current, setAnswer] as const;
}

function Replicas({
  initial,
  isLocked,
  onChange,
}: {
  initial: number;
  isLocked: boolean;
  onChange: (replicas: number | undefined) => void;
}) {
  return (
    <label className="row">
      Replicas
      <input
        className="field"
        type="number"
        min={0}
        required
        readOnly={isLocked}
        defaultValue={initial}
        onFocus={({ target }) => target.select()}
        onChange={({ target }) =>
          onChange(target.validity.valid ? target.valueAsNumber : undefined)
        }
      />
    </label>
  );
}

function Plan({ plan: { changes, summary, steps, warnings, command } }: { plan: ActionPlan }) {
  const rows = steps.map((step, index) => ({ ...step, id: String(index) }));
  return (
    <>
      {changes.length > 0 && (
        <>
          <h3>Changed settings</h3>
          <pre className="excerpt">{changes.join("\n")}</pre>
        </>
      )}
      <strong>{summary}</strong>
      {rows.length > 0 && (
        <div className="card">
          <Table label="Plan" columns={stepColumns} rows={rows} empty={null} />
        </div>
      )}
      {warnings.map((warning) => (
        <Notice key={warning} tone="warning">
          {warning}
        </Notice>
      ))}
      <p className="muted">
        Same as <code>{command}</code>
      </p>
    </>
  );
}
