// Users and their keys, the audit log, and the data of a config.
import { useEffect, useState } from "react";
import { shortenId } from "../../../../format/table.ts";
import type { AccountSummary } from "../../../../view-model/areas/admin.ts";
import { Answered } from "../components/answer.tsx";
import { Card, PageHead, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge } from "../components/status.tsx";
import { Time } from "../components/text.tsx";
import { filterRows } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { href, searchHref, useParameter } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";

const usersShownMax = 100;
/** The managers read their logs for each search. */
const typingDelayMs = 400;

export function Users() {
  const [filter, setFilter] = useParameter("q");
  const textOf = ({ keys, name, role, rule }: AccountSummary): string =>
    [name, role, rule, ...keys.map(({ id }) => id)].join(" ");
  return (
    <>
      <PageHead
        title="Users"
        subtitle="Added users, and the people and pipelines that are logged in"
      >
        <Search label="Filter users" value={filter} onChange={setFilter} />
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
                  <Account key={row.id} {...row} />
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
    </>
  );
}

function Account({ keys, name, role, rule }: AccountSummary) {
  const revoke = (keyId: string) =>
    ({ kind: "revoke", name, keyId, includesIssued: false }) as const;
  return (
    <li>
      <div className="stack labeled">
        <div className="row spread">
          <div>
            <h2>{name}</h2>
            <p className="muted">
              {role}
              {rule && ` · login rule ${rule}`}
            </p>
          </div>
          <span className="row">
            <a href={searchHref("audit", name)} aria-label={`Activity of ${name}`}>
              Activity
            </a>
            <ActionButton action={revoke("")} label="Revoke user" of={name} />
          </span>
        </div>
        {keys.map(({ createdAt, createdBy, expiry, id, origin }) => (
          <div className="row spread" key={id}>
            <p className="muted">
              <code>{shortenId(id)}</code> {origin} <Time at={createdAt} />
              {createdBy && ` by ${createdBy}`} ·{" "}
              {expiry === "expired" ? expiry : `expires ${expiry}`}
            </p>
            <ActionButton action={revoke(id)} label="Revoke key" of={shortenId(id)} />
          </div>
        ))}
      </div>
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
                {rows.map(({ at, details, id, keyId, request, result, user }) => (
                  <li key={id}>
                    <div>
                      <div className="row">
                        <strong>{request}</strong>
                        <Badge
                          tone={result.toLowerCase() === "ok" ? "ok" : "warning"}
                          label={result}
                        />
                      </div>
                      <p className="muted">
                        {user}
                        {keyId && (
                          <>
                            {" with key "}
                            <a className="inline" href={searchHref("users", shortenId(keyId))}>
                              {shortenId(keyId)}
                            </a>
                          </>
                        )}
                        {` · ${details}`}
                      </p>
                    </div>
                    <Time at={at} />
                  </li>
                ))}
              </ol>
            )
          }
        </Answered>
      </Card>
    </>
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
