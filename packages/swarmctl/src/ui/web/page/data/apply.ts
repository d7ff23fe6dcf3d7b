// Applies a confirmed plan. The action continues if its dialog is closed.
import { useState } from "react";
import { type Action, isCommand } from "../../../../view-model/actions.ts";
import type { ActionPlan, Failure } from "../../../../view-model/session.ts";
import { href, stackHref } from "../location.ts";
import { useLive } from "./live.ts";

interface Options {
  readonly action: Action | undefined;
  readonly plan: ActionPlan | undefined;
  readonly isOpen: () => boolean;
  readonly onAnswer: (message: string) => void;
  readonly onClose: () => void;
  readonly onFailure: (failure: Failure) => void;
}

export function useApply({ action, plan, isOpen, onAnswer, onClose, onFailure }: Options) {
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
    const outcome = await session.apply(action, plan.basis, (text) => {
      printed += text;
      setOutput(printed);
    });
    setApplying(false);
    if (!isOpen())
      return onAnswer(
        outcome.ok ? outcome.value : `${outcome.failure.what}: ${outcome.failure.why}`,
      );
    if (!outcome.ok) {
      setOutput("");
      return onFailure({ output: printed, ...outcome.failure });
    }
    if (isCommand(action)) return setResult(outcome.value);
    onAnswer(outcome.value);
    if (action.kind === "remove") location.hash = href("services");
    onClose();
  };
  return { apply, isApplying, output, result };
}
