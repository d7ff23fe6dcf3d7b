// One card for each service with data: what it has, its restore points, and its old copies.
import { useState } from "react";
import { formatBytes } from "../../../../format/quantity.ts";
import type {
  BackupStatusSummary,
  BackupSummary,
  DataSummary,
  OldCopiesSummary,
} from "../../../../view-model/areas/inventory.ts";
import type { ServiceSummary } from "../../../../view-model/summaries.ts";
import type { Listing } from "../../../../view-model/tables.ts";
import { Advice } from "../components/advice.tsx";
import { Answered, FailureNotice } from "../components/answer.tsx";
import { Card } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { capitalize } from "../components/status.tsx";
import { formatDate, plural } from "../components/text.tsx";
import { choosePoints, describeOrigin, formatMoment } from "../data/backups.ts";
import { useLive } from "../data/live.ts";
import { compareText } from "../data/order.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { ActionButton } from "./actions.tsx";
import {
  BackupBadge,
  BackupButtons,
  BackupFacts,
  BackupsOff,
  useBackups,
} from "./backup-state.tsx";

const oldCopiesMax = 5;

const reasons: Readonly<Record<string, string>> = {
  restore: "Before the restore",
  revert: "Before data was put back",
  import: "Before an import",
  move: "Left by a move",
  choice: "Left when another copy was chosen",
  failover: "Left by a failover",
  unmounted: "No longer mounted",
  adoption: "Files outside the mounts",
  database: "A database outside the mounts",
};

export function DataCards({ services }: { services: readonly ServiceSummary[] }) {
  const statuses = useQuery("backupStatus", {});
  const backups = useBackups(statuses);
  const { isEnabled, rows = [] } = statuses.value ?? {};
  const own = rows.filter((row) => services.some(({ name }) => name === row.name));
  const serviceIds = services.map(({ id }) => id).sort();
  // A restore, which changes the state, and a deployment can each leave old copies.
  const version = [...own.map(({ state }) => state), ...services.map((it) => it.updatedAt).sort()];
  const data = useQuery("data", { serviceIds }, undefined, version.join());
  return (
    <Answered answer={data}>
      {(value) =>
        value.rows.length === 0 ? (
          <Card>
            <Empty icon="volumes" title="No data">
              Volumes and directories that a service writes to appear here, with their backups.
            </Empty>
          </Card>
        ) : (
          <>
            {isEnabled === false && <BackupsOff />}
            {statuses.failure && <FailureNotice failure={statuses.failure} tone="warning" />}
            {value.rows
              .toSorted((a, b) => compareText(a.name, b.name))
              .map((row) => (
                <DataCard
                  key={row.name}
                  data={row}
                  status={own.find(({ name }) => name === row.name)}
                  backups={isEnabled ? backups : undefined}
                />
              ))}
          </>
        )
      }
    </Answered>
  );
}

interface CardProps {
  readonly data: DataSummary;
  readonly status: BackupStatusSummary | undefined;
  /** Undefined while backups are off. */
  readonly backups: Answer<Listing<BackupSummary>> | undefined;
}

function DataCard({ data: { mounts, name, oldCopies }, status, backups }: CardProps) {
  const isDeployer = useLive().session.info?.user?.role === "deployer";
  const hasBackups = status?.backupId || backups?.value?.rows.some((row) => row.name === name);
  const notes = status?.notes.map((line) => capitalize(line.slice(name.length + 2))) ?? [];
  return (
    <section className="card data-card" aria-label={`Data of ${name}`}>
      <div className="card-head">
        <div className="row">
          <h2>{name}</h2>
          {status && <BackupBadge status={status} />}
        </div>
        <div className="row">{status && backups && <BackupButtons status={status} />}</div>
      </div>
      <div className="card-body stack labeled">
        <ul>
          {mounts.map(({ isExcluded, name: source, target }) => (
            <li key={`${source} ${target}`}>
              <strong>{source}</strong>{" "}
              <span className="muted">
                at {target}
                {isExcluded && " · excluded from backups"}
              </span>
            </li>
          ))}
        </ul>
        {status && <BackupFacts status={status} />}
        {backups && status?.schedule === "" && (
          <p className="muted">
            For regular backups, give the service a backup schedule and method in its labels.
          </p>
        )}
        {notes
          .filter((line) => !/^(No backup has|Excluded from)/.test(line))
          .map((line) => (
            <p key={line}>
              <Advice text={line} />
            </p>
          ))}
      </div>
      {(hasBackups || oldCopies.length > 0) && (
        <div className="data-lists">
          {backups && <RestorePoints name={name} backups={backups} oldCopies={oldCopies} />}
          <OldCopies name={name} all={oldCopies} />
        </div>
      )}
      {hasBackups && isDeployer && (
        <p className="caption">Only an administrator can restore data.</p>
      )}
    </section>
  );
}

function RestorePoints({
  name,
  backups,
  oldCopies,
}: {
  name: string;
  oldCopies: readonly OldCopiesSummary[];
  backups: Answer<Listing<BackupSummary>>;
}) {
  const [showsAll, setShowsAll] = useState(false);
  const all = backups.value?.rows.filter((row) => row.name === name) ?? [];
  const first = choosePoints(all);
  return (
    <div>
      <h3>Restore points</h3>
      <Answered answer={backups}>
        {() => (
          <ul className="entries">
            {all.length === 0 && <li className="muted">None yet.</li>}
            {(showsAll ? all : first).map(({ bytes, createdAt, id: backupId, marks }) => {
              const moment = formatMoment(createdAt, Date.now());
              const facts = [
                // The repository learns a backup's size only from the next backup.
                bytes > 0 ? formatBytes(bytes) : "size unknown",
                describeOrigin(createdAt, all, oldCopies),
                ...marks.filter((it) => it !== "unscheduled"),
              ];
              return (
                <li key={backupId}>
                  <div>
                    <p title={`Backup ${backupId}, ${formatDate(createdAt)}`}>{moment}</p>
                    <p className="muted">{facts.filter(Boolean).join(" · ")}</p>
                  </div>
                  <ActionButton
                    action={{ kind: "restore", name, backupId }}
                    of={`${name}, ${moment}`}
                  />
                </li>
              );
            })}
          </ul>
        )}
      </Answered>
      {all.length > first.length && (
        <ShowAll text={plural(all.length, "restore point")} state={[showsAll, setShowsAll]} />
      )}
    </div>
  );
}

function OldCopies({ name, all }: { name: string; all: readonly OldCopiesSummary[] }) {
  const [showsAll, setShowsAll] = useState(false);
  return (
    <div>
      <h3>Old copies</h3>
      <ul className="entries">
        {all.length === 0 && (
          <li className="muted">
            None. A restore keeps the data that it replaces here, so you can undo it.
          </li>
        )}
        {all.slice(0, showsAll ? undefined : oldCopiesMax).map((copy, index) => {
          const { createdAt, hosts, nodeId, originals, reason } = copy;
          const moment = createdAt === 0 ? "" : formatMoment(createdAt, Date.now());
          const label = index === 0 && reason === "restore" ? "Undo restore" : "Put back";
          return (
            <li key={`${nodeId} ${copy.name}`}>
              <div>
                <p title={copy.name}>{reasons[reason] ?? "Replaced data"}</p>
                <p className="muted">{moment}</p>
                <p className="muted">
                  {originals.join(", ")} <span className="host">on {hosts.join(", ")}</span>
                </p>
              </div>
              <ActionButton
                action={{ kind: "revert-copy", name: copy.name, node: nodeId }}
                label={label}
                confirmLabel={label}
                of={`${name}, ${moment}`}
              />
            </li>
          );
        })}
      </ul>
      {all.length > oldCopiesMax && (
        <ShowAll text={`${all.length} old copies`} state={[showsAll, setShowsAll]} />
      )}
    </div>
  );
}

function ShowAll({
  text,
  state: [isOn, set],
}: {
  text: string;
  state: [boolean, (isOn: boolean) => void];
}) {
  return (
    <button type="button" className="button quiet" aria-expanded={isOn} onClick={() => set(!isOn)}>
      {isOn ? "Show fewer" : `Show all ${text}`}
    </button>
  );
}
