// The state of a service's backups, wherever it is shown.
import { formatBytes } from "../../../../format/quantity.ts";
import type { BackupStatusSummary } from "../../../../view-model/areas/inventory.ts";
import type { QueryResult } from "../../../../view-model/queries.ts";
import { Advice } from "../components/advice.tsx";
import { Notice } from "../components/states.tsx";
import { Badge } from "../components/status.tsx";
import { Time } from "../components/text.tsx";
import { judgeBackup } from "../data/backups.ts";
import { useRight } from "../data/live.ts";
import { type Answer, useQuery } from "../data/query.ts";
import { ActionButton } from "./actions.tsx";

interface Props {
  readonly status: BackupStatusSummary;
}

/** Reading the repository is slow, so it is repeated early only when there is a new backup. */
export function useBackups({ value }: Answer<QueryResult<"backupStatus">>) {
  const latest = value?.rows.map(({ backupId }) => backupId).join();
  return useQuery("backups", value?.isEnabled ? {} : undefined, undefined, latest);
}

export function BackupsOff() {
  const remedy = useRight("swarm")
    ? "To turn them on, run 'swarmctl backup enable LOCATION'."
    : "An administrator can turn them on.";
  return (
    <Notice tone="idle">
      <strong>Backups are off</strong>
      <p>
        <Advice text={remedy} />
      </p>
    </Notice>
  );
}

export function BackupBadge({ status }: Props) {
  return <Badge {...judgeBackup(status)} />;
}

export function BackupFacts({ status: { bytes, savedAt, schedule, verifiedAt } }: Props) {
  return (
    <p className="muted backup-facts">
      {savedAt === 0 ? (
        "Never saved"
      ) : (
        <>
          Saved <Time at={savedAt} /> · {formatBytes(bytes)} ·{" "}
          {verifiedAt === 0 ? (
            "never verified"
          ) : (
            <>
              verified <Time at={verifiedAt} />
            </>
          )}
        </>
      )}
      {schedule ? ` · schedule ${schedule}` : " · no schedule"}
    </p>
  );
}

export function BackupButtons({ status: { backupId, lacksMethod, name } }: Props) {
  return (
    <>
      {backupId && <ActionButton action={{ kind: "verify", name, backupId }} of={name} />}
      {!lacksMethod && <ActionButton action={{ kind: "back-up", name }} of={name} />}
    </>
  );
}
