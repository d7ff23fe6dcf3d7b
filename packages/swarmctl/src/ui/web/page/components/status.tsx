// Colors for states. A color always comes with a word or a number.
import type {
  Health,
  NodeSummary,
  ServiceCounts,
  TaskPhase,
} from "../../../../view-model/summaries.ts";
import { formatPercent } from "../data/usage.ts";

export type Tone = "ok" | "busy" | "warning" | "error" | "idle";

export interface Segment {
  readonly tone: Tone;
  readonly value: number;
}

export const healthTones: Readonly<Record<Health, Tone>> = {
  failing: "error",
  degraded: "warning",
  paused: "warning",
  updating: "busy",
  starting: "busy",
  healthy: "ok",
  completed: "ok",
  scheduled: "idle",
  stopped: "idle",
};

export const phaseTones: Readonly<Record<TaskPhase, Tone>> = {
  pending: "warning",
  starting: "busy",
  running: "ok",
  failing: "error",
  stopping: "idle",
  completed: "idle",
  failed: "error",
  stopped: "idle",
};

export function statusOfNode({ state, availability }: NodeSummary): { tone: Tone; label: string } {
  if (state !== "ready") return { tone: state === "down" ? "error" : "warning", label: state };
  return availability === "active"
    ? { tone: "ok", label: state }
    : { tone: "idle", label: availability };
}

export function toneOfShare(share: number): Tone {
  return share >= 0.9 ? "warning" : "busy";
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

export function Badge({ tone, label }: { tone: Tone; label: string }) {
  return (
    <span className="badge" data-tone={tone}>
      {capitalize(label)}
    </span>
  );
}

export function HealthBadge({ health }: { health: Health }) {
  return <Badge tone={healthTones[health]} label={health} />;
}

const outcomeTones: Readonly<Record<string, Tone>> = { "in progress": "busy", failed: "error" };

/** Marks a deployment that has not succeeded. */
export function OutcomeBadge({ outcome }: { outcome: string }) {
  if (outcome === "" || outcome === "deployed") return null;
  return <Badge tone={outcomeTones[outcome] ?? "warning"} label={outcome} />;
}

export function Bar({ segments, total }: { segments: readonly Segment[]; total: number }) {
  const scale =
    100 /
    (Math.max(
      total,
      segments.reduce((sum, { value }) => sum + value, 0),
    ) || 1);
  let end = 0;
  const stops = segments
    .filter(({ value }) => value > 0)
    .map(({ tone, value }) => {
      end += value * scale;
      return `var(--${tone}) 0 ${end.toFixed(1)}%, `;
    });
  // A gradient changes without a new layout.
  const backgroundImage = `linear-gradient(90deg, ${stops.join("")}var(--line) 0 100%)`;
  return <span className="bar" style={{ backgroundImage }} />;
}

export function Legend({ labels }: { labels: Readonly<Partial<Record<Tone, string | false>>> }) {
  return (
    <ul className="legend">
      {Object.entries(labels).map(
        ([tone, label]) =>
          label && (
            <li key={tone} data-tone={tone}>
              {label}
            </li>
          ),
      )}
    </ul>
  );
}

export function TaskBar({ counts }: { counts: ServiceCounts }) {
  const { running, starting, failing, completed, desired } = counts;
  return (
    <Bar
      total={desired}
      segments={[
        { tone: "idle", value: completed },
        { tone: "ok", value: running },
        { tone: "busy", value: starting },
        { tone: "error", value: failing },
      ]}
    />
  );
}

export function Meter({ share }: { share: number | undefined }) {
  if (share === undefined) return "–";
  return (
    <span className="measure">
      <span>{formatPercent(share)}</span>
      <Bar total={1} segments={[{ tone: toneOfShare(share), value: share }]} />
    </span>
  );
}

/** `floor` is the smallest top of the scale, so that noise looks flat. */
export function Sparkline({ values, floor }: { values: readonly number[]; floor: number }) {
  if (values.length < 2) return null;
  const top = Math.max(floor, ...values);
  const points = values.map(
    (value, index) => `${(64 * index) / (values.length - 1)},${18 - (16 * value) / top}`,
  );
  return (
    <svg className="sparkline" viewBox="0 0 64 20" aria-hidden="true">
      <polygon points={`0,20 ${points.join(" ")} 64,20`} />
      <polyline points={points.join(" ")} />
    </svg>
  );
}
