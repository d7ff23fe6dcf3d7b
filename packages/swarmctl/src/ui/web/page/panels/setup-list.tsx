// What an empty or half-configured swarm needs next.
import { type ReactNode, useState } from "react";
import { newReceiver, type SetupState } from "../../../../view-model/areas/admin.ts";
import { Icon, type IconName } from "../components/icon.tsx";
import { Card } from "../components/layout.tsx";
import { Badge, type Tone } from "../components/status.tsx";
import { plural } from "../components/text.tsx";
import { useRight, useRows } from "../data/live.ts";
import { useQuery } from "../data/query.ts";
import { href } from "../location.ts";
import { ActionButton } from "./actions.tsx";

interface Topic {
  readonly title: string;
  readonly icon: IconName;
  /** Shown while the step has not been started, as is `start`. */
  readonly purpose: ReactNode;
  readonly start?: ReactNode;
  /** The screen that has the details. */
  readonly section: string;
}

const topics = {
  deploy: {
    title: "Applications",
    icon: "stacks",
    purpose: "Paste a Compose file, and review its plan before anything starts.",
    start: (
      <a className="button primary" href={href("deploy")}>
        Deploy a stack
      </a>
    ),
    section: "stacks",
  },
  https: {
    title: "HTTPS",
    icon: "routes",
    purpose: "Serve your host names with certificates that renew themselves.",
    start: <ActionButton action={{ kind: "enable-https", email: "" }} />,
    section: "routes",
  },
  backups: {
    title: "Backups",
    icon: "backups",
    purpose: (
      <>
        The recovery kit must be kept outside the swarm, so run this on your own computer, with your
        storage's credentials exported:
        <code className="excerpt">
          swarmctl backup enable s3:https://HOST/BUCKET --output recovery-kit.txt
        </code>
      </>
    ),
    section: "backups",
  },
  notifications: {
    title: "Notifications",
    icon: "alert",
    purpose: "Hear of an outage in your chat, or on your phone.",
    start: <ActionButton action={newReceiver} />,
    section: "notifications",
  },
} satisfies Record<string, Topic>;

const badges: Readonly<Record<SetupState["state"], { tone: Tone; label: string }>> = {
  missing: { tone: "idle", label: "not set up" },
  unfinished: { tone: "warning", label: "unfinished" },
  failing: { tone: "error", label: "failing" },
  done: { tone: "ok", label: "done" },
  unknown: { tone: "idle", label: "unknown" },
};

export function SetupList({ onDismiss }: { onDismiss: () => void }) {
  const isAdmin = useRight("swarm");
  const deploy = useDeployState();
  // From then on, the list of problems reports what breaks.
  const [isOver, setOver] = useState(false);
  const { value } = useQuery("setup", isAdmin && !isOver ? {} : undefined);
  if (isOver || (isAdmin && value === undefined)) return null;
  const steps = Object.entries({ deploy, ...value }) as [keyof typeof topics, SetupState][];
  // A failure alone is an incident, which needs no second card.
  if (!steps.some(({ 1: { state } }) => state === "missing" || state === "unfinished")) {
    if (steps.every(({ 1: { state } }) => state !== "unknown")) setOver(true);
    return null;
  }
  return (
    <Card
      title="Next steps"
      tools={
        <button type="button" className="button quiet" onClick={onDismiss}>
          Dismiss
        </button>
      }
    >
      <ul className="entries">
        {steps.map(([name, state]) => (
          <Step key={name} {...topics[name]} {...state} />
        ))}
      </ul>
    </Card>
  );
}

function useDeployState(): SetupState {
  // The gateway and the web UI are the swarm's own services.
  const services = useRows("services").filter(
    ({ name, ownerId }) => ownerId === "" && !/^swarmkit-(?:gateway|web)$/.test(name),
  );
  const failing = services.filter(({ health }) => health === "failing");
  if (services.length === 0) return { state: "missing", detail: "" };
  return failing.length > 0
    ? { state: "failing", detail: `${plural(failing.length, "service")} failing.` }
    : { state: "done", detail: "" };
}

function Step({ detail, icon, purpose, section, start, state, title }: Topic & SetupState) {
  const isMissing = state === "missing";
  return (
    <li className="managed setup">
      <Icon name={icon} />
      <div>
        <div className="row">
          <h3>{title}</h3>
          <Badge {...badges[state]} />
        </div>
        {state !== "done" && <p className="muted">{isMissing ? purpose : detail}</p>}
      </div>
      {isMissing && start}
      {(state === "failing" || state === "unfinished") && (
        <a className="button" href={href(section)} aria-label={`Review ${title}`}>
          Review
        </a>
      )}
    </li>
  );
}
