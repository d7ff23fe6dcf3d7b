// Applies a confirmed plan. The action continues if its dialog is closed.
import { useState } from "react";
import { type Action, isCommand } from "../../../../view-model/actions.ts";
import type { ActionPlan, Failure, Outcome } from "../../../../view-model/session.ts";
import type { Verdict } from "../../../../view-model/steps.ts";
import { href, stackHref } from "../location.ts";
import { useLive } from "./live.ts";

export interface StartOptions {
  /** The action is complete, so the dialog shows no inputs, and plans it at once. */
  readonly isReady?: boolean | undefined;
  /** Receives the outcome of the confirmed action, even after its dialog has closed. */
  readonly onEnd?: ((outcome: Outcome<Verdict>) => void) | undefined;
}

interface Options {
  readonly action: Action | undefined;
  readonly plan: ActionPlan | undefined;
  readonly isOpen: () => boolean;
  readonly onAnswer: (message: string) => void;
  readonly onEnd: ((outcome: Outcome<Verdict>) => void) | undefined;
  readonly onClose: () => void;
  readonly onFailure: (failure: Failure) => void;
}

export function useApply({ action, plan, isOpen, onAnswer, onClose, onEnd, onFailure }: Options) {
  const { session } = useLive();
  const [isApplying, setApplying] = useState(false);
  const [output, setOutput] = useState("");
  /** A command's dialog stays open, because its output can have warnings and advice. */
  const [result, setResult] = useState("");
  const apply = async (): Promise<void> => {
    if (action === undefined || plan === undefined || isApplying) return;
    setApplying(true);
    if (action.kind === "deploy") location.hash = stackHref(action.stack);
    let printed = "";
    const outcome = await session.apply(action, plan.basis, (step) => {
      printed += "text" in step ? `${step.text}\n` : "";
      setOutput(printed);
    });
    setApplying(false);
    onEnd?.(outcome);
    if (!isOpen())
      return onAnswer(
        outcome.ok ? outcome.value.text : `${outcome.failure.what}: ${outcome.failure.why}`,
      );
    if (!outcome.ok) {
      setOutput("");
      return onFailure(outcome.failure);
    }
    if (isCommand(action)) return setResult(outcome.value.text);
    onAnswer(outcome.value.text);
    if (action.kind === "remove") location.hash = href("services");
    onClose();
  };
  return { apply, isApplying, output, result };
}
