// A plan: the difference for each object, the effect on the tasks, warnings, and the risks to accept.
import type { ActionPlan } from "../../../../view-model/session.ts";
import {
  type ChangeStep,
  type FieldChange,
  type Message,
  type RiskStep,
  type Step,
  type Summary,
  stepsOf,
  type TaskStep,
} from "../../../../view-model/steps.ts";
import { Advice, Sentence, toSentence } from "../components/advice.tsx";
import { Notice } from "../components/states.tsx";
import { Badge, type Tone } from "../components/status.tsx";
import { plural } from "../components/text.tsx";

const tones: Readonly<Record<ChangeStep["effect"] | TaskStep["action"], Tone>> = {
  create: "ok",
  update: "busy",
  remove: "error",
  start: "ok",
  replace: "busy",
  move: "busy",
  stop: "error",
  wait: "warning",
};

export function PlanView({ plan: { basis, command, steps } }: { plan: ActionPlan }) {
  // Services matter most, and a stack's plan lists them after what they need.
  const changes = stepsOf(steps, "change").toSorted(
    (left, right) => Number(right.type === "service") - Number(left.type === "service"),
  );
  return (
    <>
      {changes.length > 0 && (
        <ul className="step-list" aria-label="Changes">
          {changes.map((change) => (
            <Change key={JSON.stringify(change)} change={change} />
          ))}
        </ul>
      )}
      {stepsOf(steps, "summary").map((summary) => (
        <Tasks key={summary.text} summary={summary} />
      ))}
      {stepsOf(steps, "risk").map((risk) => (
        <Risk key={`${basis} ${risk.name} ${risk.text}`} risk={risk} />
      ))}
      <Messages steps={steps} />
      {command && (
        <details className="fold">
          <summary>Equivalent command</summary>
          <code>{command}</code>
        </details>
      )}
    </>
  );
}

function Change({ change: { effect, fields = [], name, remark, type } }: { change: ChangeStep }) {
  return (
    <li>
      <div className="step-head">
        <span className="row">
          <span>
            <span className="muted">{type}</span> <strong>{name}</strong>
          </span>
          {remark && <small className="muted">{remark}</small>}
        </span>
        <Badge tone={tones[effect]} label={effect} />
      </div>
      {fields.length > 0 && (
        <dl className="difference">
          {fields.map((field) => (
            <Field key={JSON.stringify(field)} change={field} />
          ))}
        </dl>
      )}
    </li>
  );
}

function Field({ change: { field, from, remark, to } }: { change: FieldChange }) {
  const hasValue = from !== undefined || to !== undefined;
  if (!hasValue && !remark) return <BareField field={field} />;
  return (
    <div>
      <dt>{field}</dt>
      <dd>
        {from !== undefined && <del data-tone="error">{from}</del>}
        {from !== undefined && to !== undefined && <span className="muted"> → </span>}
        {to !== undefined && <ins data-tone={from === undefined ? "idle" : "ok"}>{to}</ins>}
        {remark && <span className="muted"> {remark}</span>}
      </dd>
    </div>
  );
}

/** A setting's key, or a phrase such as "resumes the paused update". */
function BareField({ field }: { field: string }) {
  const isKey = /^(?:\S+: )?\S+$/.test(field) && field !== "stops";
  return (
    <div>
      <dt>{isKey ? field : "service"}</dt>
      <dd className="muted">{isKey ? "changed" : field}</dd>
    </div>
  );
}

function Tasks({ summary: { tasks = [], text } }: { summary: Summary }) {
  if (tasks.length === 0) return <p>{toSentence(text, false)}</p>;
  return (
    <details className="fold">
      <summary>{text}</summary>
      <ul className="task-steps">
        {tasks.map(({ action, from, task, to }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the tasks of a global service share a name.
          <li key={index}>
            <Badge tone={tones[action]} label={action} />
            <span>{task}</span>
            <span className="muted">{[...new Set([from, to])].filter(Boolean).join(" → ")}</span>
          </li>
        ))}
      </ul>
    </details>
  );
}

/** Warnings are always shown. With `isBrief`, something else needs the attention, so the rest is folded. */
export function Messages({ steps, isBrief }: { steps: readonly Step[]; isBrief?: boolean }) {
  const notes = stepsOf(steps, "note");
  const folded = isBrief ? stepsOf(steps, "info", "note") : notes.length > 1 ? notes : [];
  const plain = stepsOf(steps, "info", "note").filter((it) => !folded.includes(it));
  return (
    <>
      {(["error", "warning"] as const).map((kind) => {
        const alerts = stepsOf(steps, kind);
        return (
          alerts.length > 0 && (
            <Notice key={kind} tone={kind}>
              <Sentences messages={alerts} />
            </Notice>
          )
        );
      })}
      {plain.length > 0 && <Sentences messages={plain} />}
      {folded.length > 0 && (
        <details className="fold">
          <summary>{plural(folded.length, "note")}</summary>
          <Sentences messages={folded} />
        </details>
      )}
    </>
  );
}

export function Sentences({ messages }: { messages: readonly (Message | RiskStep)[] }) {
  return (
    <ul className="sentences">
      {messages.map(({ action, remedy, text }, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: messages can repeat, and are only appended.
        <li key={index}>
          <Sentence text={text} />{" "}
          {remedy && <Advice text={toSentence(remedy, true)} action={action} />}
        </li>
      ))}
    </ul>
  );
}

function Risk({ risk: { action, remedy, text } }: { risk: RiskStep }) {
  return (
    <div className="notice risk" data-tone="error">
      <label>
        <input type="checkbox" required />
        <span>
          <strong>I accept this risk.</strong> <Sentence text={text} />
        </span>
      </label>
      {remedy && (
        <p>
          <Advice text={toSentence(remedy, true)} action={action} />
        </p>
      )}
    </div>
  );
}
