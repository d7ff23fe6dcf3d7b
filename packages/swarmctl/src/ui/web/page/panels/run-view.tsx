// A confirmed action: its live replicas while it runs, and then its verdict or its failure.
import { type ReactNode, useState } from "react";
import { formatElapsed } from "../../../../format/progress.ts";
import { actionTable } from "../../../../view-model/actions.ts";
import type { Failure } from "../../../../view-model/session.ts";
import {
  type LogStep,
  type Replicas,
  stepsOf,
  type Verdict,
} from "../../../../view-model/steps.ts";
import { NearbyButtons, Parts, Sentence, toSentence, useAdvice } from "../components/advice.tsx";
import { ExternalLink } from "../components/external-link.tsx";
import { Icon } from "../components/icon.tsx";
import { Notice } from "../components/states.tsx";
import { Bar, capitalize, type Tone } from "../components/status.tsx";
import type { Run } from "../data/apply.ts";
import { ActionButton } from "./actions.tsx";
import { Messages, Sentences } from "./plan-view.tsx";

const linksMax = 6;
const tones: Readonly<Record<Replicas["state"], Tone>> = {
  "under-way": "busy",
  done: "ok",
  failed: "error",
};

export function RunView({ run: { outcome, steps } }: { run: Run }) {
  const [activity] = stepsOf(steps, "progress");
  const replicas = stepsOf(steps, "replicas");
  if (outcome?.ok === false) return <FailureView failure={{ ...outcome.failure, steps }} />;
  const { back, next } = outcome?.value ?? {};
  return (
    <>
      <div role="status">
        {outcome ? (
          <VerdictView verdict={outcome.value} />
        ) : (
          <Heading mark={<span className="spinner" />} title="In progress">
            It continues if you close this dialog or the tab.
          </Heading>
        )}
      </div>
      {outcome?.value.copy && <Copy {...outcome.value.copy} />}
      {replicas.length > 0 && (
        <ul className="step-list" aria-label="Replicas">
          {replicas.map((step) => (
            <Rollout key={step.service} step={step} />
          ))}
        </ul>
      )}
      {!outcome && activity?.text && replicas.every(({ state }) => state !== "under-way") && (
        <p className="muted activity">{activity.text}</p>
      )}
      <NearbyButtons value={[next?.label ?? [], back ? actionTable[back.kind].label : []].flat()}>
        <Messages steps={steps} />
      </NearbyButtons>
      {stepsOf(steps, "log").map((log) => (
        <Log key={log.title} {...log} />
      ))}
    </>
  );
}

interface HeadingProps {
  readonly mark: ReactNode;
  readonly title: ReactNode;
  readonly children: ReactNode;
}

function Heading({ children, mark, title }: HeadingProps) {
  return (
    <div className="verdict">
      {mark}
      <div>
        <h3>{title}</h3>
        <div className="muted">{children}</div>
      </div>
    </div>
  );
}

function VerdictView({ verdict }: { verdict: Verdict }) {
  const { links = [], text, tone } = verdict;
  return (
    <Heading mark={<Icon name={tone === "ok" ? "check" : "alert"} tone={tone} />} title={text}>
      {capitalize(listFacts(verdict).join(" · "))}
      {links.length > 0 && (
        <ul aria-label="Addresses">
          {links.slice(0, linksMax).map((url) => (
            <li key={url}>
              <ExternalLink url={url} />
            </li>
          ))}
          {links.length > linksMax && <li>and {links.length - linksMax} more</li>}
        </ul>
      )}
    </Heading>
  );
}

function listFacts({ durationMs = 0, revision }: Verdict): readonly string[] {
  return [
    ...(revision === undefined ? [] : [`revision ${revision}`]),
    ...(durationMs < 1000 ? [] : [`took ${formatElapsed(durationMs)}`]),
  ];
}

function Rollout({ step: { pending, ready, service, state, text, wanted } }: { step: Replicas }) {
  return (
    <li>
      <div className="step-head">
        <strong>{service}</strong>
        <span className="muted">
          {text}
          {state === "under-way" && ready === wanted && ", verifying"}
        </span>
      </div>
      <Bar total={wanted || 1} segments={[{ tone: tones[state], value: wanted ? ready : 1 }]} />
      {pending.map(({ detail, node, state, task }) => (
        <p className="muted pending" key={task}>
          {task} is {state.toLowerCase()}
          {node && ` on ${node}`}
          {detail && `: ${detail}`}
        </p>
      ))}
    </li>
  );
}

/** The effect comes first, then the cause with its log lines. The remedy's button is in the dialog's foot. */
export function FailureView({ failure }: { failure: Failure }) {
  const { log, otherServices = {}, steps = [], what, why } = failure;
  const [verdict] = stepsOf(steps, "verdict");
  const risks = stepsOf(steps, "risk");
  const remedy = useRemedy(failure).map((part) =>
    part.kind === "button" ? ({ kind: "name", text: part.text } as const) : part,
  );
  return (
    <>
      <div role="alert">
        <Heading
          mark={
            failure.isHarmless ? (
              <Icon name="info" tone="idle" />
            ) : (
              <Icon name="alert" tone="error" />
            )
          }
          title={<Sentence text={what} />}
        >
          {verdict && [verdict.text, ...listFacts(verdict)].join(" · ")}
        </Heading>
      </div>
      <p>
        <Sentence text={why} />
      </p>
      {[...stepsOf(steps, "log"), ...(log ? [log] : [])].map((it) => (
        <Log key={it.title} {...it} />
      ))}
      {failure.remedy && (
        <p>
          <Parts parts={remedy} />
        </p>
      )}
      {Object.entries(otherServices).map(([outcome, names]) => (
        <p key={outcome}>
          <span className="muted">{capitalize(outcome)}:</span> {names.join(", ")}
        </p>
      ))}
      {risks.length > 0 && (
        <Notice tone="error">
          <Sentences messages={risks} />
        </Notice>
      )}
      <Messages steps={steps} isBrief />
    </>
  );
}

function useRemedy(failure: Failure | undefined) {
  const advise = useAdvice();
  return failure ? advise(toSentence(failure.remedy, true), failure.action ?? failure.wayBack) : [];
}

interface NextProps {
  readonly failure: Failure | undefined;
  readonly verdict: Verdict | undefined;
}

/** The buttons for what the user may want to do after an action. */
export function NextActions({ failure, verdict }: NextProps) {
  const remedy = useRemedy(failure).find((part) => part.kind === "button");
  const { back, next } = verdict ?? {};
  return (
    <>
      {back && <ActionButton action={back} isReady />}
      {next && <ActionButton {...next} confirmLabel={next.label} isReady />}
      {remedy && <ActionButton action={remedy.action} isReady isPrimary />}
    </>
  );
}

function Log({ lines, title }: Omit<LogStep, "kind">) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll the lines.
    <section className="last-lines step-log" aria-label={title} tabIndex={0}>
      <pre>{lines.join("\n")}</pre>
    </section>
  );
}

function Copy({ label, value }: NonNullable<Verdict["copy"]>) {
  const [state, setState] = useState("Copy");
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(value);
      setState("Copied");
    } catch {
      setState("Copy by hand");
    }
  };
  return (
    <div className="copy">
      <label className="stack labeled grow">
        {label}
        <input
          autoComplete="off"
          className="field code"
          readOnly
          value={value}
          onFocus={({ target }) => target.select()}
        />
      </label>
      <button
        type="button"
        className="button primary"
        aria-live="polite"
        onClick={() => void copy()}
      >
        {state}
      </button>
    </div>
  );
}
