// Applies a confirmed plan, and keeps what it reports. The action continues if its dialog is closed.
import { useState } from "react";
import type { Action } from "../../../../view-model/actions.ts";
import type { ActionPlan, Outcome } from "../../../../view-model/session.ts";
import { liveKeyOf, type Step, type Verdict } from "../../../../view-model/steps.ts";
import { href, stackHref } from "../location.ts";
import { useLive } from "./live.ts";

export interface StartOptions {
  /** The action is complete, so the dialog shows no inputs, and plans it at once. */
  readonly isReady?: boolean | undefined;
  /** Replaces the action's usual label on the button that confirms it. */
  readonly confirmLabel?: string | undefined;
  /** Receives the outcome of the confirmed action, even after its dialog has closed. */
  readonly onEnd?: ((outcome: Outcome<Verdict>) => void) | undefined;
}

export interface Run {
  readonly title: string;
  readonly steps: readonly Step[];
  /** Undefined while it runs. */
  readonly outcome?: Outcome<Verdict>;
}

interface Options extends Pick<StartOptions, "onEnd"> {
  /** Set to show an action that has ended. */
  readonly ended: Run | undefined;
  readonly isOpen: () => boolean;
  /** Receives an action that ends after its dialog was closed. */
  readonly onUnseen: (run: Run) => void;
}

export function useApply({ ended, isOpen, onEnd, onUnseen }: Options) {
  const { session } = useLive();
  const [run, setRun] = useState(ended);
  const apply = async (action: Action, plan: ActionPlan): Promise<void> => {
    const { basis, title } = plan;
    const planned = new Set(plan.steps.map((step) => JSON.stringify(step)));
    let steps: readonly Step[] = [];
    setRun({ title, steps });
    const outcome = await session.apply(action, basis, (step) => {
      if (planned.has(JSON.stringify(step))) return;
      const key = liveKeyOf(step);
      const index = key === undefined ? -1 : steps.findIndex((it) => liveKeyOf(it) === key);
      steps = index === -1 ? [...steps, step] : steps.with(index, step);
      setRun({ title, steps });
    });
    onEnd?.(outcome);
    if (!isOpen()) return onUnseen({ title, steps, outcome });
    setRun({ title, steps, outcome });
    // After a failure, the user needs the screen that started the action, such as the editor with its draft.
    if (outcome.ok && action.kind === "deploy") location.hash = stackHref(action.stack);
    if (outcome.ok && action.kind === "remove") location.hash = href("services");
  };
  return { apply, run, reset: () => setRun(undefined) };
}
