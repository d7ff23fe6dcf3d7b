import { useEffect, useRef, useState } from "react";
import { type Action, actionTable, isCommand } from "../../../../view-model/actions.ts";
import type { ActionPlan } from "../../../../view-model/session.ts";
import {
  describeChange,
  stepsOf,
  type TaskStep,
  toSentence,
} from "../../../../view-model/steps.ts";
import { Advice } from "../components/advice.tsx";
import { FailureNotice } from "../components/answer.tsx";
import { Dialog } from "../components/dialog.tsx";
import { Loading, Notice } from "../components/states.tsx";
import { Badge, type Tone } from "../components/status.tsx";
import { type Column, Table } from "../components/table.tsx";
import { type StartOptions, useApply } from "../data/apply.ts";
import { useLive } from "../data/live.ts";
import type { Answer } from "../data/query.ts";
import { ActionFields } from "./action-fields.tsx";

/** The leader computes each plan, so wait for a pause in typing. */
const typingDelayMs = 200;
const stepTones: Readonly<Record<TaskStep["action"], Tone>> = {
  start: "ok",
  replace: "busy",
  move: "busy",
  stop: "error",
  wait: "warning",
};
const stepColumns: readonly Column<TaskStep>[] = [
  {
    title: "Step",
    width: 104,
    cell: ({ action }) => <Badge tone={stepTones[action]} label={action} />,
  },
  { title: "Task", cell: ({ task }) => task },
  { title: "Node", cell: ({ from, to }) => [...new Set([from, to])].filter(Boolean).join(" → ") },
];

interface PlanDialogProps extends StartOptions {
  readonly initial: Action;
  readonly onClose: () => void;
  /** Receives the result, unless the dialog shows it. */
  readonly onAnswer: (message: string) => void;
}

export function PlanDialog({ initial, isReady, onClose, onAnswer, onEnd }: PlanDialogProps) {
  const form = useRef<HTMLFormElement>(null);
  const isTyped = !isReady && actionTable[initial.kind].isTyped === true;
  const [draft, setDraft] = useState<Action | undefined>(initial);
  const [action, setAction] = useState(isTyped ? undefined : initial);
  const edit = (next: Action | undefined): void => {
    setDraft(next);
    setAction(isTyped ? undefined : next);
  };
  const isDraft = isTyped && action === undefined;
  const [answer, setPlan] = usePlan(action);
  const { value: plan, failure } = answer;
  const { apply, isApplying, output, result } = useApply({
    action,
    plan,
    isOpen: () => form.current !== null,
    onAnswer,
    onClose,
    onEnd,
    onFailure: (failure) => action && setPlan({ action, failure }),
  });
  const hasStarted = result !== "" || (isApplying && isCommand(initial));
  return (
    <Dialog title={plan?.title ?? actionTable[initial.kind].label} onClose={onClose}>
      <form
        className="stack"
        ref={form}
        onSubmit={(event) => {
          event.preventDefault();
          if (isDraft) setAction(draft && { ...draft });
          else void apply();
        }}
      >
        <fieldset className="stack" disabled={isApplying} hidden={hasStarted || isReady}>
          <ActionFields initial={initial} onChange={edit} />
        </fieldset>
        {hasStarted ? (
          <Running output={output} result={result} />
        ) : (
          <Progress
            isValid={draft !== undefined}
            answer={action && answer}
            isApplying={isApplying}
          />
        )}
        <div className="dialog-foot" ref={isTyped && (plan || failure) ? reveal : undefined}>
          <button type="button" className="button" onClick={onClose}>
            {isApplying || hasStarted ? "Close" : "Cancel"}
          </button>
          {action && failure && (
            <button type="button" className="button" onClick={() => setAction({ ...action })}>
              Plan again
            </button>
          )}
          {!hasStarted && (
            <button
              type="submit"
              className={`button ${plan?.isDestructive ? "danger" : "primary"}`}
              disabled={!isDraft && (!plan || isApplying)}
            >
              {isDraft ? "Show plan" : actionTable[initial.kind].label}
            </button>
          )}
        </div>
      </form>
    </Dialog>
  );
}

function Running({ output, result }: { output: string; result: string }) {
  return (
    <>
      <Output text={output} />
      {result ? (
        <Notice tone="ok">{result}</Notice>
      ) : (
        <Loading>Running. It continues if you close this dialog or the tab.</Loading>
      )}
    </>
  );
}

function Output({ text = "" }: { text: string | undefined }) {
  if (text === "") return null;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll the output.
    <section className="output" aria-label="Output" tabIndex={0}>
      <pre className="excerpt">{text}</pre>
    </section>
  );
}

/** A long list of inputs would hide the plan below it. */
function reveal(foot: HTMLElement | null): void {
  foot?.scrollIntoView();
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

interface ProgressProps {
  readonly isValid: boolean;
  /** Undefined until a plan is requested. */
  readonly answer: Answer<ActionPlan> | undefined;
  readonly isApplying: boolean;
}

function Progress({ isValid, answer, isApplying }: ProgressProps) {
  const { value: plan, failure } = answer ?? {};
  return (
    <div className="stack" aria-live="polite">
      {!isValid && <Notice tone="warning">Enter an integer of 0 or more.</Notice>}
      {answer && !plan && !failure && <Loading>Computing the plan…</Loading>}
      {plan && <Plan plan={plan} />}
      {isApplying && <Loading>Applying…</Loading>}
      {failure && <FailureNotice failure={failure} />}
      <Output text={failure?.log?.lines.join("\n")} />
    </div>
  );
}

function Plan({ plan }: { plan: ActionPlan }) {
  const { basis, command } = plan;
  const changes = stepsOf(plan.steps, "change").map(describeChange);
  const { text: summary, tasks: steps = [] } = stepsOf(plan.steps, "summary")[0] ?? {};
  const warnings = stepsOf(plan.steps, "info", "note", "warning").map(toSentence);
  const risks = stepsOf(plan.steps, "risk").map(toSentence);
  const rows = steps.map((step, index) => ({ ...step, id: String(index) }));
  return (
    <>
      {changes.length > 0 && (
        <>
          <h3>Changes</h3>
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
          <Advice text={warning} />
        </Notice>
      ))}
      {risks.map((risk) => (
        <label key={`${basis} ${risk}`} className="row">
          <input type="checkbox" required /> {risk}
        </label>
      ))}
      <p className="muted">
        Same as <code>{command}</code>
      </p>
    </>
  );
}
