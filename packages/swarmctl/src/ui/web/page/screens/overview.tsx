// The first screen: what is wrong now, what to do next, and the stacks.
import { Suspense } from "react";
import { formatBytes, sum } from "../../../../format/quantity.ts";
import type { Resources } from "../../../../view-model/summaries.ts";
import { onDemand } from "../components/error-boundary.tsx";
import { Card, PageHead } from "../components/layout.tsx";
import {
  Badge,
  Bar,
  healthTones,
  type Segment,
  statusOfNode,
  type Tone,
  toneOfShare,
} from "../components/status.tsx";
import { plural } from "../components/text.tsx";
import { useLive, useMirror, useRows } from "../data/live.ts";
import { byHealth } from "../data/order.ts";
import { formatPercent, useUsage } from "../data/usage.ts";
import { href } from "../location.ts";
import { NextSteps } from "../panels/next-steps.tsx";
import { Incidents } from "../panels/problems.tsx";
import { StackCards } from "../panels/stack-cards.tsx";

const ServiceTable = onDemand(
  async () => (await import("../panels/service-table.tsx")).ServiceTable,
);

const stacksMax = 6;
const servicesMax = 8;

export function Overview() {
  const isCalm = useMirror(({ problems }) => problems.rows.size === 0);
  const hasStacks = useMirror(({ stacks }) => stacks.rows.size > 0);
  return (
    <>
      <PageHead title="Overview" badge={isCalm && <Badge tone="ok" label="No problems" />} />
      <Incidents />
      <StackCards limit={stacksMax} />
      <NextSteps />
      <LooseServices title={hasStacks ? "Services outside stacks" : "Services"} />
      <h2 className="section-title">Swarm</h2>
      <div className="card figures">
        <ServicesTile />
        <NodesTile />
        <UsageTiles />
      </div>
    </>
  );
}

function LooseServices({ title }: { title: string }) {
  const services = useRows("services", byHealth).filter((it) => !it.ownerId && !it.stack);
  if (services.length === 0) return null;
  return (
    <Card title={title} tools={<a href={href("services")}>All services</a>}>
      <Suspense>
        <ServiceTable services={services.slice(0, servicesMax)} />
      </Suspense>
    </Card>
  );
}

function Tile({
  title,
  value,
  detail,
  segments,
  total,
}: {
  title: string;
  value: string | number;
  detail: string;
  segments: readonly Segment[];
  total: number;
}) {
  return (
    <div className="tile">
      <h3>{title}</h3>
      <strong>{value}</strong>
      <Bar segments={segments} total={total} />
      <p className="muted">{detail}</p>
    </div>
  );
}

function countTones(tones: readonly Tone[]): readonly Segment[] {
  return (["ok", "idle", "busy", "warning", "error"] as const).map((tone) => ({
    tone,
    value: tones.filter((other) => other === tone).length,
  }));
}

function ServicesTile() {
  const services = useRows("services").filter(({ ownerId }) => ownerId === "");
  const running = sum(services, ({ counts }) => counts.running);
  return (
    <Tile
      title="Services"
      value={services.length}
      total={services.length}
      segments={countTones(services.map(({ health }) => healthTones[health]))}
      detail={`${plural(running, "task")} running`}
    />
  );
}

function NodesTile() {
  useMirror(({ nodes }) => nodes.version);
  const nodes = [...useLive().mirror.nodes.rows.values()];
  const ready = sum(nodes, ({ state }) => Number(state === "ready"));
  const managers = sum(nodes, ({ role }) => Number(role === "manager"));
  return (
    <Tile
      title="Nodes"
      value={nodes.length}
      total={nodes.length}
      segments={countTones(nodes.map((node) => statusOfNode(node).tone))}
      detail={`${ready} ready · ${plural(managers, "manager")}`}
    />
  );
}

function UsageTiles() {
  const usage = [...useUsage({ withNodes: true }).values()];
  const isPartial = useMirror(({ nodes }) => nodes.rows.size > usage.length);
  const tile = (
    title: string,
    resource: keyof Resources,
    total: number,
    describe: (used: number) => string,
  ) => {
    if (total === 0)
      return <Tile title={title} value="–" total={1} segments={[]} detail="No usage data" />;
    const used = sum(usage, ({ latest }) => latest[resource]);
    const detail = describe(used) + (isPartial ? ` on ${plural(usage.length, "node")}` : "");
    return (
      <Tile
        title={title}
        value={formatPercent(used / total)}
        total={total}
        segments={[{ tone: toneOfShare(used / total), value: used }]}
        detail={detail}
      />
    );
  };
  const cores = sum(usage, ({ cpuCount = 0 }) => cpuCount);
  const memory = sum(usage, ({ memoryTotalBytes = 0 }) => memoryTotalBytes);
  return (
    <>
      {tile("CPU", "cpuCores", cores, (used) => `${used.toFixed(1)} of ${plural(cores, "core")}`)}
      {tile(
        "Memory",
        "memoryBytes",
        memory,
        (used) => `${formatBytes(used)} of ${formatBytes(memory)}`,
      )}
    </>
  );
}
