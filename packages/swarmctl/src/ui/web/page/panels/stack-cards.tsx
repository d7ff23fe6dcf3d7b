// The cards of stacks. They are drawn from the live rows at once, and one query then fills in all of them.
import type { ReactNode } from "react";
import type { StackDetails } from "../../../../view-model/areas/inventory.ts";
import type { StackSummary } from "../../../../view-model/summaries.ts";
import { FailureNotice } from "../components/answer.tsx";
import { ExternalLink } from "../components/external-link.tsx";
import { Badge, HealthBadge, OutcomeBadge } from "../components/status.tsx";
import { ImageName, plural, Time } from "../components/text.tsx";
import { judgeBackup, worstFirst } from "../data/backups.ts";
import { useRows } from "../data/live.ts";
import { byHealth } from "../data/order.ts";
import { useQuery } from "../data/query.ts";
import { href, stackHref } from "../location.ts";
import { ActionButton } from "./actions.tsx";

/** The stacks that need attention come first, and the stopped ones last. */
export function useStacks(): readonly StackSummary[] {
  const rank = ({ health }: StackSummary): number => Number(health === "stopped");
  return useRows("stacks", byHealth).toSorted((left, right) => rank(left) - rank(right));
}

/** Renders nothing without stacks. */
export function StackCards({ limit }: { limit: number }) {
  const all = useStacks();
  const stacks = all.slice(0, limit);
  if (stacks.length === 0) return null;
  return (
    <>
      <h2 className="section-title">Stacks</h2>
      <StackGrid stacks={stacks} />
      {all.length > stacks.length && (
        <a className="button more-stacks" href={href("stacks")}>
          Show all {plural(all.length, "stack")}
        </a>
      )}
    </>
  );
}

/** A deployment changes the health of its stack, and is then asked for at once. */
export function useStackDetails(stacks: readonly StackSummary[]) {
  const names = stacks.map(({ name }) => name).sort();
  return useQuery("stacks", { names }, undefined, stacks.map(({ health }) => health).join());
}

export function StackGrid({ stacks }: { stacks: readonly StackSummary[] }) {
  const { failure, value } = useStackDetails(stacks);
  return (
    <>
      {failure && <FailureNotice failure={failure} tone="warning" />}
      <ul className="stack-cards" aria-label="Stacks">
        {stacks.map(({ desired, health, name, running, services }) => {
          const details = value?.rows.find((row) => row.name === name);
          const [url] = details?.urls ?? [];
          return (
            <li key={name} className="card stack-card">
              <div className="row spread">
                <h2>
                  <a href={stackHref(name)}>{name}</a>
                </h2>
                <HealthBadge health={health} />
              </div>
              <p className="address">
                {url ? (
                  <ExternalLink url={url} />
                ) : (
                  <span className="muted">{details && "No address"}</span>
                )}
              </p>
              <StackFacts details={details} />
              <div className="row spread muted">
                {!details?.outdated.length && `${plural(services, "service")} · `}
                {running}/{desired} tasks
                {details && <NewerImages {...details} />}
              </div>
            </li>
          );
        })}
      </ul>
    </>
  );
}

/** Has the same lines while it loads, so that nothing moves when the answer arrives. */
export function StackFacts({
  children,
  details,
}: {
  children?: ReactNode;
  details: StackDetails | undefined;
}) {
  return (
    <dl className="facts">
      {children}
      <dt>Version</dt>
      <dd>{details && <ImageName image={details.image} />}</dd>
      <dt>Deployed</dt>
      <dd>{details && <LastDeployment {...details} />}</dd>
      <dt>Backup</dt>
      <dd>{details && <LastBackup {...details} />}</dd>
    </dl>
  );
}

function LastDeployment({ deployment, name }: StackDetails) {
  if (deployment === undefined) return <span className="muted">No history</span>;
  const { author, createdAt, number, outcome } = deployment;
  return (
    <a className="row" href={`${stackHref(name)}/history`} title={`Revision ${number}: ${outcome}`}>
      <span>
        <Time at={createdAt} />
        {author && ` by ${author}`}
      </span>
      <OutcomeBadge outcome={outcome} />
    </a>
  );
}

/** Shows the worst state, or else the oldest of the services' latest backups. */
function LastBackup({ backups, name }: StackDetails) {
  const rank = (tone: (typeof worstFirst)[number]): number => worstFirst.indexOf(tone);
  const all = backups.map((it) => ({ ...it, ...judgeBackup(it) }));
  const [worst] = all.sort((a, b) => rank(a.tone) - rank(b.tone) || a.savedAt - b.savedAt);
  if (worst === undefined) return <span className="muted">No data</span>;
  const same = all.filter(({ label }) => label === worst.label);
  return (
    <a
      className="row"
      href={`${stackHref(name)}/data`}
      title={same.map((it) => it.name).join(", ")}
    >
      {worst.tone === "ok" ? (
        <Time at={worst.savedAt} />
      ) : (
        <Badge tone={worst.tone} label={worst.label} />
      )}
      {same.length < all.length && `${same.length} of ${plural(all.length, "service")}`}
    </a>
  );
}

function NewerImages({ name, outdated }: StackDetails) {
  if (outdated.length === 0) return null;
  const label = `Update ${plural(outdated.length, "image")}`;
  return <ActionButton action={{ kind: "update-images", stack: name }} label={label} of={name} />;
}
