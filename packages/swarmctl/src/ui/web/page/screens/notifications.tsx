// The receivers of notifications, and the state of their deliveries.
import { newReceiver, type ReceiverSummary } from "../../../../view-model/areas/admin.ts";
import { Answered } from "../components/answer.tsx";
import { Card, PageHead } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge } from "../components/status.tsx";
import { formatDate } from "../components/text.tsx";
import { useQuery } from "../data/query.ts";
import { ActionButton } from "../panels/actions.tsx";

export function Notifications() {
  return (
    <>
      <PageHead title="Notifications" subtitle="Where the swarm reports its problems">
        <ActionButton action={newReceiver} isPrimary />
      </PageHead>
      <Card>
        <Answered answer={useQuery("receivers", {})}>
          {({ rows }) =>
            rows.length === 0 ? (
              <Empty icon="alert" title="Nobody is notified of problems">
                Add a receiver for Slack, Discord, Mattermost, ntfy, Alertmanager or any webhook.
              </Empty>
            ) : (
              <ul className="entries">
                {rows.map((row) => (
                  <Receiver key={row.name} {...row} />
                ))}
              </ul>
            )
          }
        </Answered>
      </Card>
    </>
  );
}

function Receiver({ createdBy, error, facts, format, name, since, state }: ReceiverSummary) {
  const isFailing = state === "failing";
  return (
    <li className="managed">
      <div>
        <div className="row">
          <h2>{name}</h2>
          {state !== "new" && (
            <Badge tone={isFailing ? "error" : "ok"} label={isFailing ? state : "delivering"} />
          )}
        </div>
        <p className="muted">
          {[format, ...facts, `added by ${createdBy || "an unknown user"}`].join(" · ")}
        </p>
        <p className="muted">
          {state === "new" && "No problem has been reported yet."}
          {state !== "new" &&
            (isFailing
              ? `The last delivery failed: ${error}. Failing since ${formatDate(since)}.`
              : `The last delivery succeeded. Working since ${formatDate(since)}.`)}
        </p>
      </div>
      <span className="row">
        <ActionButton action={{ kind: "test-receiver", name }} of={name} />
        <ActionButton action={{ kind: "remove-receiver", name }} of={name} />
      </span>
    </li>
  );
}
