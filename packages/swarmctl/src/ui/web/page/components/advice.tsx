// Every sentence that may quote a command: remedies, warnings, notes and errors.
import type { Reason } from "../../../../view-model/summaries.ts";

export function Advice({ text }: { text: string; action?: Reason["action"] | undefined }) {
  return text
    .split(/'((?:swarmctl |docker |--)[^']+)'/)
    .map((part, index) => (index % 2 === 0 ? part : <code key={part}>{part}</code>));
}

export function Reasons({ reasons }: { reasons: readonly Reason[] }) {
  return reasons.map(({ why, remedy, action }) => (
    <dl className="reason" key={why}>
      <dt>Why</dt>
      <dd>
        <Advice text={why} />
      </dd>
      {remedy && (
        <>
          <dt>Try</dt>
          <dd>
            <Advice text={remedy} action={action} />
          </dd>
        </>
      )}
    </dl>
  ));
}
