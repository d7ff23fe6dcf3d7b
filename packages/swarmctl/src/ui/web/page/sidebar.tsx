// The main navigation and its keyboard shortcuts.
import { Fragment, useEffect, useState } from "react";
import { describeRole, isAdmin } from "../../../view-model/rights.ts";
import { Dialog } from "./components/dialog.tsx";
import { GetClient } from "./components/get-client.tsx";
import { Icon, type IconName } from "./components/icon.tsx";
import { Facts } from "./components/layout.tsx";
import { Badge, capitalize } from "./components/status.tsx";
import { useLive, useMirror } from "./data/live.ts";
import { isTeamServer, logOut } from "./data/login.ts";
import { focusHeading } from "./focus.ts";
import { href } from "./location.ts";
import { type Group, groups, type Section, sections } from "./sections.ts";
import { toggleTheme } from "./theme.ts";

export function Sidebar({ current }: { current: string }) {
  const { session } = useLive();
  const isLive = useMirror(({ connection }) => connection.state === "live");
  const problems = useMirror((mirror) => mirror.problems.rows.size);
  const liveLabel = session.info?.isReadOnly ? "read-only" : "live";
  const [isHelpOpen, setHelpOpen] = useState(false);
  useEffect(() => listenForShortcuts(() => setHelpOpen(true)), []);
  return (
    <header className="sidebar">
      <button type="button" className="button skip" onClick={focusHeading}>
        Skip to content
      </button>
      <div className="brand">
        <img src="/icon.svg" alt="" width={28} height={28} />
        <div>
          <strong>SwarmKit</strong>
          <p className="muted" title={session.info?.target}>
            {session.info?.target}
          </p>
        </div>
      </div>
      <nav className="sections" aria-label="Main">
        {groups.map((group) => (
          <Fragment key={group.title}>
            <a href={href(group.sections[0].name)} aria-current={group === findGroup(current)}>
              <Icon name={group.icon} />
              {group.title}
              {group.icon === "overview" && problems > 0 && (
                <span className="count" data-tone="error">
                  <span className="visually-hidden">problems: </span>
                  {problems}
                </span>
              )}
            </a>
            {group === findGroup(current) && <Subsections current={current} />}
          </Fragment>
        ))}
      </nav>
      {isTeamServer && <GetClient />}
      <Account />
      <div className="sidebar-foot">
        <div role="status">
          <Badge tone={isLive ? "ok" : "warning"} label={isLive ? liveLabel : "disconnected"} />
        </div>
        <IconButton icon="keyboard" label="Keyboard shortcuts" onClick={() => setHelpOpen(true)} />
        <IconButton icon="theme" label="Switch theme" onClick={toggleTheme} />
      </div>
      {isHelpOpen && <Help onClose={() => setHelpOpen(false)} />}
    </header>
  );
}

function findGroup(current: string): Group | undefined {
  return groups.find((group) => group.sections.some(({ name }) => name === current));
}

function useVisible(all: readonly Section[] = []) {
  const { session } = useLive();
  const seesAll = useMirror(() => isAdmin(session.info ?? {}));
  return all.filter(({ isForAdmins }) => seesAll || !isForAdmins);
}

/** The second level is in the sidebar on a wide screen, and above the content on a narrow one. */
export function Subsections({ current }: { current: string }) {
  const group = findGroup(current);
  const shown = useVisible(group?.sections);
  if (shown.length < 2) return null;
  return (
    <nav className="subsections" aria-label={`Sections of ${group?.title}`}>
      {shown.map(({ name }) => (
        <a key={name} href={href(name)} aria-current={name === current && "page"}>
          {name === "stacks" ? "All stacks" : capitalize(name)}
        </a>
      ))}
    </nav>
  );
}

function Account() {
  const { session } = useLive();
  const user = useMirror(() => session.info?.user);
  if (user === undefined) return null;
  return (
    <section className="brand account" aria-label="Account">
      <div>
        <p title={user.name}>
          <b>{user.name}</b>
        </p>
        <p className="muted" title={describeRole(user)}>
          {describeRole(user)}
        </p>
      </div>
      {isTeamServer && <IconButton icon="logout" label="Log out" onClick={logOut} />}
    </section>
  );
}

function IconButton({
  icon,
  label,
  onClick,
}: {
  icon: IconName;
  label: string;
  onClick: () => void;
}) {
  return (
    <button
      type="button"
      className="button quiet"
      aria-label={label}
      title={label}
      onClick={onClick}
    >
      <Icon name={icon} />
    </button>
  );
}

function Help({ onClose }: { onClose: () => void }) {
  const jumps = useVisible(sections).map(({ key, name }) => [
    `Go to ${name}`,
    <kbd key={key}>g {key}</kbd>,
  ]);
  return (
    <Dialog title="Keyboard shortcuts" onClose={onClose}>
      <Facts
        facts={{
          ...Object.fromEntries(jumps),
          "Filter the list": <kbd>/</kbd>,
          "Show this help": <kbd>?</kbd>,
        }}
      />
      <div className="dialog-foot">
        <button type="button" className="button" onClick={onClose}>
          Close
        </button>
      </div>
    </Dialog>
  );
}

function listenForShortcuts(showHelp: () => void): () => void {
  let previous = "";
  const onKey = (event: KeyboardEvent): void => {
    const { key, target, ctrlKey, metaKey, altKey } = event;
    const isTyping =
      target instanceof Element &&
      target.closest("input, select, textarea, dialog, [contenteditable]");
    if (isTyping || ctrlKey || metaKey || altKey) return;
    const section = previous === "g" ? sections.find((it) => it.key === key) : undefined;
    previous = key;
    if (section !== undefined) location.hash = href(section.name);
    else if (key === "/") document.querySelector<HTMLElement>("input[type=search]")?.focus();
    else if (key === "?") showHelp();
    else return;
    event.preventDefault();
  };
  addEventListener("keydown", onKey);
  return () => removeEventListener("keydown", onKey);
}
