// Users and their keys, the audit log, and the data of a config.
import { useEffect, useState } from "react";
import { shortenId } from "../../../../format/table.ts";
import type {
  AccountSummary,
  AuditSummary,
  RemovalSummary,
} from "../../../../view-model/areas/admin.ts";
import { describeRole } from "../../../../view-model/rights.ts";
import { Advice } from "../components/advice.tsx";
import { Answered } from "../components/answer.tsx";
import { Card, PageHead, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge } from "../components/status.tsx";
import { plural, Time } from "../components/text.tsx";
import { useLive } from "../data/live.ts";
import { filterRows } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { href, searchHref, useParameter } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";

const origins: Readonly<Record<string, string>> = {
  login: "from a login",
  link: "from a link",
  "unused-link": "unused invitation, created",
};
const usersShownMax = 100;
const finishedShownMax = 5;
/** The managers read their logs for each search. */
const typingDelayMs = 400;

export function Users() {
  const [filter, setFilter] = useParameter("q");
  const textOf = ({ keys, name, role, rule, stacks }: AccountSummary): string =>
    [name, role, rule, ...stacks, ...keys.map(({ id }) => id)].join(" ");
  return (
    <>
      <PageHead
        title="Users"
        subtitle="Added users, and the people and pipelines that are logged in"
      >
        <Search label="Filter users" value={filter} onChange={setFilter} />
        <ActionButton
          action={{
            kind: "invite",
            name: "",
            role: "viewer",
            stacks: [],
            exec: false,
            isByLink: true,
          }}
          label="Invite a person"
          isPrimary
        />
      </PageHead>
      <Card>
        <Answered answer={useQuery("users", {})}>
          {({ rows }) => {
            const shown = filterRows(rows, filter, textOf);
            if (shown.length === 0)
              return <Empty icon="users" title={filter ? "No matching users" : "No users yet"} />;
            return (
              <ul className="entries">
                {shown.slice(0, usersShownMax).map((row) => (
                  <Account key={row.id} {...row} filter={filter} />
                ))}
                {shown.length > usersShownMax && (
                  <li className="muted">
                    Use the filter to find the other {shown.length - usersShownMax}.
                  </li>
                )}
              </ul>
            );
          }}
        </Answered>
      </Card>
      <Removals />
    </>
  );
}

function Account({ filter, ...account }: AccountSummary & { filter: string }) {
  const { exec, keys, name, role, rule, stacks } = account;
  const isOwn = useLive().session.info?.user?.name === name;
  return (
    <li className="managed">
      <div>
        <div className="row">
          <h2>{name}</h2>
          {isOwn && <Badge tone="busy" label="you" />}
        </div>
        <p className="muted">
          {describeRole(account)}
          {exec && ", with a console"}
          {rule && ` · login rule ${rule}`}
          {" · "}
          <a className="inline" href={searchHref("audit", name)} aria-label={`Activity of ${name}`}>
            Activity
          </a>
        </p>
      </div>
      <span className="row">
        {/* A login has its rule's role, and starts at its provider. */}
        {rule === "" && (
          <>
            <ActionButton action={{ kind: "login-link", name }} label="Login link" of={name} />
            <ActionButton action={{ kind: "change-role", name, role, stacks, exec }} of={name} />
          </>
        )}
        {!isOwn && <ActionButton action={{ kind: "offboard", name, keep: [] }} of={name} />}
      </span>
      {keys.length > 0 && (
        <details open={filter !== "" && keys.some(({ id }) => id.startsWith(filter))}>
          <summary className="muted">{plural(keys.length, "key")}</summary>
          {keys.map(({ createdAt, createdBy, expiry, id, origin }) => (
            <div className="row spread" key={id}>
              <p className="muted">
                <code>{shortenId(id)}</code> {origins[origin] ?? origin} <Time at={createdAt} />
                {createdBy && ` by ${createdBy}`} · {describeExpiry(expiry)}
              </p>
              <ActionButton
                action={{ kind: "revoke", name, keyId: id, includesIssued: false }}
                label="Revoke key"
                of={shortenId(id)}
              />
            </div>
          ))}
        </details>
      )}
    </li>
  );
}

function describeExpiry(expiry: string): string {
  if (expiry === "never") return "does not expire";
  return expiry === "expired" ? expiry : `expires ${expiry}`;
}

/** A removed person has no row above, but often leaves work behind. */
function Removals() {
  const rows = useQuery("removals", {}).value?.rows ?? [];
  const shown = rows.filter(({ isFinished }, index) => !isFinished || index < finishedShownMax);
  if (shown.length === 0) return null;
  return (
    <Card title="Removed people">
      <ul className="entries">
        {shown.map((row) => (
          <Removal key={row.name} {...row} />
        ))}
      </ul>
    </Card>
  );
}

function Removal({ isFinished, name, startedAt }: RemovalSummary) {
  const [isOpen, setOpen] = useState(false);
  const answer = useQuery("removal", isOpen ? { name } : undefined);
  return (
    <li className="managed">
      <div className="row">
        <h3>{name}</h3>
        {!isFinished && <Badge tone="warning" label="unfinished" />}
      </div>
      <Time at={startedAt} />
      <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary className="muted">To-do list</summary>
        {isOpen && (
          <Answered answer={answer}>
            {({ chores }) => (
              <ul className="chores">
                {chores.length === 0 && <li>Nothing is left to do.</li>}
                {chores.map(({ commands, text }) => (
                  <li key={text}>
                    {text}
                    <p>
                      {commands.map((command) => (
                        <span key={command}>
                          {command.startsWith("swarmctl ") ? (
                            <Advice text={`'${command}'`} />
                          ) : (
                            <code>{command}</code>
                          )}
                        </span>
                      ))}
                    </p>
                  </li>
                ))}
              </ul>
            )}
          </Answered>
        )}
      </details>
    </li>
  );
}

export function Audit() {
  const [filter, setFilter] = useParameter("q");
  const [text, setText] = useState(filter);
  useEffect(() => {
    const timer = setTimeout(() => setText(filter), typingDelayMs);
    return () => clearTimeout(timer);
  }, [filter]);
  return (
    <>
      <PageHead
        title="Audit log"
        subtitle="Changes, refusals, logins and exec sessions, newest first"
      >
        <Search label="Search the audit log" value={filter} onChange={setFilter} />
      </PageHead>
      <Card>
        <Answered answer={useQuery("audit", { text })}>
          {({ rows }) =>
            rows.length === 0 ? (
              <Empty icon="audit" title={text ? "No matching entries" : "No entries yet"} />
            ) : (
              <ol className="entries">
                {rows.map((row) => (
                  <AuditRow key={row.id} {...row} />
                ))}
              </ol>
            )
          }
        </Answered>
      </Card>
    </>
  );
}

function AuditRow({ at, details, keyId, result, sentence }: AuditSummary) {
  const key = shortenId(keyId);
  return (
    <li className="sentence">
      <div>
        <div className="row">
          <p>{sentence}</p>
          {result.toLowerCase() !== "ok" && (
            <Badge tone="warning" label={result.replaceAll("-", " ")} />
          )}
        </div>
        <p className="muted">
          {details}
          {key && (
            <>
              {" with key "}
              <a className="inline" href={searchHref("users", key)}>
                {key}
              </a>
            </>
          )}
        </p>
      </div>
      <Time at={at} />
    </li>
  );
}

export function Config({ name }: { name: string }) {
  return (
    <>
      <PageHead title={name} parent={<a href={href("configs")}>Configs</a>} />
      <Card title="Data">
        <Answered answer={useQuery("config", { id: name })}>
          {({ text }) =>
            text === undefined ? (
              <Empty icon="configs" title="The data is binary">
                Get it with <code>swarmctl config inspect {name}</code>.
              </Empty>
            ) : (
              <pre className="card-body">{text}</pre>
            )
          }
        </Answered>
      </Card>
    </>
  );
}
