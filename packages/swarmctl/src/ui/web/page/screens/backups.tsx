// The state of each service's backups, and the backups in the repository.
import { formatBytes } from "../../../../format/quantity.ts";
import type { BackupStatusSummary, BackupSummary } from "../../../../view-model/areas/inventory.ts";
import type { QueryResult } from "../../../../view-model/queries.ts";
import { Advice } from "../components/advice.tsx";
import { Answered } from "../components/answer.tsx";
import { Card, PageHead, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { Badge, type Tone } from "../components/status.tsx";
import type { Column } from "../components/table.tsx";
import { Time } from "../components/text.tsx";
import { filterRows } from "../data/order.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { searchHref, useParameter } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";
import { ListCard } from "./listings.tsx";

/** The swarm's own state is restored with `swarmctl up --restore`, and has no service's name. */
const isService = (name: string): boolean => !name.startsWith("@");

const backupColumns: readonly Column<BackupSummary>[] = [
  { title: "Service", sortBy: ({ name }) => name, cell: ({ name }) => name },
  {
    title: "Saved",
    sortBy: ({ createdAt }) => createdAt,
    cell: ({ createdAt }) => <Time at={createdAt} />,
  },
  {
    title: "Size",
    width: 96,
    from: "medium",
    sortBy: ({ bytes }) => bytes,
    cell: ({ bytes }) => (bytes ? formatBytes(bytes) : "–"),
  },
  { title: "ID", from: "medium", cell: ({ id }) => <code>{id}</code> },
  { title: "Method", width: 110, from: "medium", cell: ({ method }) => method },
  { title: "Files", from: "wide", cell: ({ files }) => files.join(", ") },
  { title: "Notes", from: "wide", cell: ({ marks }) => marks.join(", ") || "–" },
  {
    title: "Action",
    width: 104,
    cell: ({ id: backupId, name }) =>
      isService(name) && (
        <ActionButton action={{ kind: "restore", name, backupId }} of={`backup ${backupId}`} />
      ),
  },
];

export function Backups() {
  const [filter, setFilter] = useParameter("q");
  const answer = useQuery("backupStatus", {});
  const { rows = [] } = answer.value ?? {};
  return (
    <>
      <PageHead
        title="Backups"
        subtitle="Each service's latest backup, and all backups in the repository"
      >
        <Search label="Filter backups" value={filter} onChange={setFilter} />
      </PageHead>
      <BackupStatuses
        title="Status"
        answer={answer}
        names={
          filter ? filterRows(rows, filter, ({ name }) => name).map(({ name }) => name) : undefined
        }
      />
      {/* Reading the repository is slow, so it is repeated early only when there is a new backup. */}
      {(answer.value || answer.failure) && (
        <Repository key={rows.map(({ backupId }) => backupId).join()} filter={filter} />
      )}
    </>
  );
}

function Repository({ filter }: { filter: string }) {
  return (
    <ListCard
      noun="backups"
      title="Repository"
      columns={backupColumns}
      answer={useQuery("backups", {})}
      isShown={(row) => filterRows([row], filter, ({ id, name }) => `${name} ${id}`).length > 0}
    />
  );
}

interface StatusesProps {
  readonly title: string;
  readonly answer: Answer<QueryResult<"backupStatus">>;
  /** The services to show. All by default. */
  readonly names: readonly string[] | undefined;
}

export function BackupStatuses({ title, answer, names }: StatusesProps) {
  return (
    <Card title={title}>
      <Answered answer={answer}>
        {({ rows, details }) => {
          const shown = rows.filter(({ name }) => names?.includes(name) ?? true);
          const notes = names ? shown.flatMap((row) => row.notes) : details;
          return (
            <>
              {shown.length === 0 && (
                <Empty icon="backups" title="No service has data to back up" />
              )}
              <ul className="entries">
                {shown.map((row) => (
                  <Status key={row.id} {...row} />
                ))}
              </ul>
              {notes.map((line) => (
                <p className="caption" key={line}>
                  <Advice text={line} />
                </p>
              ))}
            </>
          );
        }}
      </Answered>
    </Card>
  );
}

function Status({
  backupId,
  bytes,
  name,
  savedAt,
  schedule,
  state,
  verifiedAt,
}: BackupStatusSummary) {
  return (
    <li className="actionable">
      <div>
        <div className="row">
          <h3>
            <a href={searchHref("backups", name)}>{name}</a>
          </h3>
          <Badge tone={toneOf(state)} label={state} />
          {schedule && <code>{schedule}</code>}
        </div>
        <p className="muted">
          {savedAt === 0 ? (
            "Never saved"
          ) : (
            <>
              Saved <Time at={savedAt} /> · {formatBytes(bytes)}
            </>
          )}
          {" · "}
          {verifiedAt === 0 ? (
            "never verified"
          ) : (
            <>
              verified <Time at={verifiedAt} />
            </>
          )}
        </p>
      </div>
      <span className="row">
        <ActionButton action={{ kind: "back-up", name }} of={name} />
        {backupId && <ActionButton action={{ kind: "verify", name, backupId }} of={name} />}
      </span>
    </li>
  );
}

function toneOf(state: string): Tone {
  if (/failed|damaged/.test(state)) return "error";
  return state === "ok" ? "ok" : /ing$/.test(state) ? "busy" : "warning";
}
