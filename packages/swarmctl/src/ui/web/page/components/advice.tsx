// Every sentence that may quote a command: remedies, warnings, notes and errors.

import { type ComponentType, createContext, use } from "react";
import type { Action } from "../../../../view-model/actions.ts";
import { isOpen, type Part, reword } from "../../../../view-model/advice/reword.ts";
import { ViewMirror } from "../../../../view-model/mirror.ts";
import type { Reason } from "../../../../view-model/summaries.ts";
import { LiveContext } from "../data/live.ts";
import { href, useLocation } from "../location.ts";
import { capitalize } from "./status.tsx";
import { formatDate } from "./text.tsx";

/** Passed in, because the dialog that the button opens shows advice too. */
export const AdviceButton = createContext<ComponentType<{ action: Action; isReady: boolean }>>(
  () => null,
);

/** The labels of the buttons that follow the advice. */
export const NearbyButtons = createContext<readonly string[]>([]);

/** Before the login, there is no screen to link to. */
const nowhere = { access: undefined, mirror: new ViewMirror() };

type Remedy = Reason["action"];

export function useAdvice(): (text: string, action?: Remedy, wayBack?: Remedy) => readonly Part[] {
  const live = use(LiveContext);
  const reader = live ? { access: live.session.info, mirror: live.mirror } : nowhere;
  return (text, action, wayBack) => reword(text, action, reader, wayBack);
}

export function Advice({
  text,
  action,
  wayBack,
}: {
  text: string;
  action?: Remedy;
  wayBack?: Remedy;
}) {
  return <Parts parts={useAdvice()(text, action, wayBack)} />;
}

export function Parts({ parts }: { parts: readonly Part[] }) {
  // biome-ignore lint/suspicious/noArrayIndexKey: parts can repeat, and have no state.
  const shown = parts.map((part, index) => <Piece key={index} part={part} />);
  return <span className="advice">{shown}</span>;
}

function Piece({ part }: { part: Part }) {
  const Button = use(AdviceButton);
  switch (part.kind) {
    case "text":
      return part.text;
    case "time":
      return <time dateTime={part.text}>{formatDate(Date.parse(part.text))}</time>;
    case "name":
      return <b>{part.text}</b>;
    case "code":
      // A line must not break inside a flag.
      return (
        <code>
          {part.text.split(/(?<= )(--[a-z-]{1,30})/).map((word, index) =>
            // biome-ignore lint/suspicious/noArrayIndexKey: flags can repeat, and have no state.
            index % 2 === 0 ? word : <span key={index}>{word}</span>,
          )}
        </code>
      );
    case "link":
      return <Link {...part} />;
    case "button":
      return <Button action={part.action} isReady />;
  }
}

/** A link to the open screen would do nothing, and one to a button that is at hand would be a detour. */
function Link({ path, text }: { path: string; text: string }) {
  const { mirror } = use(LiveContext) ?? nowhere;
  const location = useLocation();
  const label = use(NearbyButtons).find((it) => text.startsWith(`${it} on `));
  if (label || isOpen(path, location, mirror)) return <b>{label ?? text}</b>;
  return (
    <a className="inline" href={href(path)}>
      {text}
    </a>
  );
}

export function Reasons({ reasons }: { reasons: readonly Reason[] }) {
  return reasons.map(({ why, remedy, action, wayBack }) => (
    <div className="reason" key={why}>
      {why && (
        <p>
          <Sentence text={why} />
        </p>
      )}
      {remedy && (
        <p>
          <Advice text={toSentence(remedy, true)} action={action} wayBack={wayBack} />
        </p>
      )}
    </div>
  ));
}

/** Capitalizes a clause and ends it with a period. It keeps the case of a name that starts a cause. */
export function Sentence({ text }: { text: string }) {
  const { mirror } = use(LiveContext) ?? nowhere;
  const [word = ""] = text.split(/[ ,:]/, 1);
  const isName =
    !/^[a-z]+$/.test(word) ||
    [mirror.services, mirror.stacks, mirror.nodes].some(({ rows }) =>
      [...rows.values()].some(({ name }) => name === word),
    );
  // The page shows tasks by name, so an ID would match nothing on it.
  const named = text.replace(
    /(?<=task )[a-z0-9]{25}\b/gi,
    (id) => mirror.tasks.rows.get(id)?.name ?? id,
  );
  return <Advice text={toSentence(named, !isName)} />;
}

export function toSentence(clause: string, isCapitalized: boolean): string {
  const isCommand = /^(swarmctl|swarmd|docker) /.test(clause);
  return (
    (isCapitalized && !isCommand ? capitalize(clause) : clause) +
    (/[.?!:]$/.test(clause) ? "" : ".")
  );
}
