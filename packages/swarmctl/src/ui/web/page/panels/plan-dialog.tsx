// Takes an action from its inputs, through its plan, to its verdict.
import { useEffect, useRef, useState } from "react";
import { type Action, actionTable } from "../../../../view-model/actions.ts";
import type { ActionPlan } from "../../../../view-model/session.ts";
import { stepsOf } from "../../../../view-model/steps.ts";
import { Dialog } from "../components/dialog.tsx";
import { Loading, Notice } from "../components/states.tsx";
import { type Run, type StartOptions, useApply } from "../data/apply.ts";
import { useLive } from "../data/live.ts";
import type { Answer } from "../data/query.ts";
import { ActionFields } from "./action-fields.tsx";
import { PlanView } from "./plan-view.tsx";
import { FailureView, NextActions, RunView } from "./run-view.tsx";

/** The leader computes each plan, so wait for a pause in typing. */
const typingDelayMs = 200;

export interface Opening extends StartOptions {
  readonly initial: Action;
  /** Set to show an action that has ended. */
  readonly ended?: Run;
}

interface PlanDialogProps {
  readonly opening: Opening;
  readonly onClose: () => void;
  /** Receives what opens the dialog again, if the action ends after it was closed. */
  readonly onUnseen: (opening: Opening) => void;
}

export function PlanDialog({ opening, onClose, onUnseen }: PlanDialogProps) {
  const { confirmLabel, ended, initial, isReady, onEnd } = opening;
  const form = useRef<HTMLFormElement>(null);
  const { isTyped } = actionTable[initial.kind];
  const label = confirmLabel ?? actionTable[initial.kind].label;
  const plansAtOnce = isReady || !isTyped;
  const [draft, setDraft] = useState<Action | undefined>(initial);
  const [action, setAction] = useState(plansAtOnce && !ended ? initial : undefined);
  const edit = (next: Action | undefined): void => {
    setDraft(next);
    setAction(plansAtOnce ? next : undefined);
  };
  const answer = usePlan(action);
  const { value: plan, failure: refusal } = answer;
  const { apply, reset, run } = useApply({
    ended,
    onEnd,
    isOpen: () => form.current !== null,
    onUnseen: (ended) => onUnseen({ ...opening, initial: action ?? initial, isReady: true, ended }),
  });
  const startPlan = (): void => {
    reset();
    setAction(draft && { ...draft });
  };
  const isDraft = !plansAtOnce && action === undefined;
  return (
    <Dialog title={run?.title ?? plan?.title ?? label} onClose={onClose}>
      <form
        className="stack"
        ref={form}
        onSubmit={(event) => {
          event.preventDefault();
          if (isDraft) startPlan();
          else if (action && plan && !run) void apply(action, plan);
        }}
      >
        {!isReady && (
          <fieldset className="stack" hidden={run !== undefined}>
            <ActionFields initial={initial} onChange={edit} />
          </fieldset>
        )}
        {run && <RunView run={run} />}
        {!run && !draft && <Notice tone="warning">Enter an integer of 0 or more.</Notice>}
        {!run && action && (
          <div
            className="stack"
            aria-live="polite"
            ref={(plan ?? refusal) && !plansAtOnce ? reveal : null}
          >
            {plan ? (
              <PlanView plan={plan} />
            ) : refusal ? (
              <FailureView failure={refusal} />
            ) : (
              <Loading>Computing the plan…</Loading>
            )}
          </div>
        )}
        <Foot
          run={run}
          answer={isDraft ? undefined : answer}
          label={label}
          onClose={onClose}
          onPlan={startPlan}
        />
      </form>
    </Dialog>
  );
}

interface FootProps {
  readonly run: Run | undefined;
  /** Undefined until a plan is requested. */
  readonly answer: Answer<ActionPlan> | undefined;
  readonly label: string;
  readonly onClose: () => void;
  readonly onPlan: () => void;
}

function Foot({ answer, label, onClose, onPlan, run }: FootProps) {
  const close = useRef<HTMLButtonElement>(null);
  const { outcome, steps = [] } = run ?? {};
  const failure = outcome?.ok === false ? outcome.failure : answer?.failure;
  // After a rollout has failed, the same change would fail again.
  const canRepeat = failure && !failure.isHarmless && stepsOf(steps, "replicas").length === 0;
  const canConfirm = !run && !failure;
  const hasRun = run !== undefined;
  // The inputs and the confirm button are gone. Later steps leave the focus where the user has put it.
  useEffect(() => {
    if (hasRun) close.current?.focus({ preventScroll: true });
  }, [hasRun]);
  // "Show plan" and "Plan again" lose the focus when they are used.
  useEffect(() => {
    if (document.activeElement === document.body) close.current?.focus({ preventScroll: true });
  });
  return (
    <div className="dialog-foot">
      <button type="button" className="button" ref={close} onClick={onClose}>
        {run || failure?.isHarmless ? "Close" : "Cancel"}
      </button>
      {canRepeat && (
        <button type="button" className="button" onClick={onPlan}>
          Plan again
        </button>
      )}
      <NextActions
        failure={failure}
        verdict={outcome?.ok ? outcome.value : outcome && stepsOf(steps, "verdict")[0]}
      />
      {canConfirm && (
        <button
          type="submit"
          className={`button ${answer?.value?.isDestructive ? "danger" : "primary"}`}
          disabled={answer && !answer.value}
        >
          {answer ? label : "Show plan"}
        </button>
      )}
    </div>
  );
}

/** A long list of inputs would hide the plan below it. */
function reveal(plan: HTMLElement | null): void {
  plan?.scrollIntoView({ block: "nearest" });
}

/** Never returns the plan of an earlier action, which the user could confirm by mistake. */
function usePlan(action: Action | undefined): Answer<ActionPlan> {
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
  return answer.action === action ? answer : {};
}
