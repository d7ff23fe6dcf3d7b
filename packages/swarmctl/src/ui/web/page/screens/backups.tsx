// The state of each service's backups, and the backups in the repository.
import { formatBytes } from "../../../../format/quantity.ts";
import type { BackupStatusSummary, BackupSummary } from "../../../../view-model/areas/inventory.ts";
import type { QueryResult } from "../../../../view-model/queries.ts";
import { Advice } from "../components/advice.tsx";
import { Answered } from "../components/answer.tsx";
import { Card, PageHead, Search } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import type { Column } from "../components/table.tsx";
import { Time } from "../components/text.tsx";
import { useRow } from "../data/live.ts";
import { filterRows } from "../data/order.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { href, searchHref, useParameter } from "../location.ts";
import { ActionButton } from "../panels/actions.tsx";
import {
  BackupBadge,
  BackupButtons,
  BackupFacts,
  BackupsOff,
  useBackups,
} from "../panels/backup-state.tsx";
import { ListCard } from "./listings.tsx";

/** The swarm's own state is restored with `swarmctl up --restore`, and has no service's name. */
const isService = (name: string): boolean => !name.startsWith("@");
const describeSource = (name: string): string => (isService(name) ? name : "The swarm's state");

const backupColumns: readonly Column<BackupSummary>[] = [
  { title: "Service", sortBy: ({ name }) => name, cell: ({ name }) => <Source name={name} /> },
  {
    title: "Saved",
    width: 124,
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
  { title: "ID", width: 124, from: "medium", cell: ({ id }) => <code>{id}</code> },
  { title: "Method", width: 110, from: "medium", cell: ({ method }) => method },
  { title: "Notes", from: "wide", cell: ({ marks }) => marks.join(", ") || "–" },
  {
    title: "Action",
    width: 96,
    cell: ({ id: backupId, name }) =>
      isService(name) && (
        <ActionButton action={{ kind: "restore", name, backupId }} of={`backup ${backupId}`} />
      ),
  },
];

export function Backups() {
  const [filter, setFilter] = useParameter("q");
  const answer = useQuery("backupStatus", {});
  const backups = useBackups(answer);
  // The swarm's state is saved after each service's backup, so its rows would outnumber all others.
  const isShown = (row: BackupSummary): boolean =>
    filter
      ? filterRows([row], filter, ({ id, name }) => `${name} ${id}`).length > 0
      : isService(row.name);
  return (
    <>
      <PageHead
        title="Backups"
        subtitle="Each service's latest backup, and all backups in the repository"
      >
        <Search label="Filter backups" value={filter} onChange={setFilter} />
      </PageHead>
      {answer.value?.isEnabled === false && <BackupsOff />}
      <Statuses answer={answer} filter={filter} />
      {answer.value?.isEnabled && (
        <ListCard
          noun="backups"
          title="Repository"
          columns={backupColumns}
          answer={backups}
          isShown={isShown}
        />
      )}
    </>
  );
}

/** Restoring a removed service's backup brings the service back. */
function Source({ name }: { name: string }) {
  const isRemoved = useRow("services", name) === undefined && isService(name);
  return (
    <span title={name}>
      {describeSource(name)}
      {isRemoved && <span className="muted"> (removed)</span>}
    </span>
  );
}

function Statuses({
  answer,
  filter,
}: {
  answer: Answer<QueryResult<"backupStatus">>;
  filter: string;
}) {
  return (
    <Card
      title="Status"
      tools={
        answer.value?.isEnabled && (
          <>
            {answer.value.isDamaged && (
              <ActionButton action={{ kind: "repair-backups" }} isPrimary />
            )}
            <ActionButton action={{ kind: "check-backups" }} />
          </>
        )
      }
    >
      <Answered answer={answer}>
        {({ rows, details }) => {
          const shown = filterRows(rows, filter, ({ name }) => name);
          const notes = filter ? shown.flatMap((row) => row.notes) : details;
          return (
            <>
              {shown.length === 0 && (
                <Empty
                  icon="backups"
                  title={filter ? "No matching services" : "No service has data to back up"}
                />
              )}
              <ul className="entries">
                {shown.map((row) => (
                  <Status key={row.id} row={row} isEnabled={answer.value?.isEnabled === true} />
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

function Status({ row, isEnabled }: { row: BackupStatusSummary; isEnabled: boolean }) {
  const { name } = row;
  return (
    <li className="managed">
      <div>
        <div className="row">
          <h3>
            <a
              href={isService(name) ? href("services", name, "data") : searchHref("backups", name)}
            >
              {describeSource(name)}
            </a>
          </h3>
          <BackupBadge status={row} />
        </div>
        <BackupFacts status={row} />
      </div>
      <span className="row">{isEnabled && <BackupButtons status={row} />}</span>
    </li>
  );
}
