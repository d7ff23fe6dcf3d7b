import { formatBytes } from "../../../../format/quantity.ts";
import type { NodeSummary } from "../../../../view-model/summaries.ts";
import { Card, Facts, PageHead, Tabs } from "../components/layout.tsx";
import { Notice } from "../components/states.tsx";
import { Badge, capitalize, statusOfNode } from "../components/status.tsx";
import { useRow } from "../data/live.ts";
import { useUsage } from "../data/usage.ts";
import { href } from "../location.ts";
import { ActionButton, RetryMoves } from "../panels/actions.tsx";
import { Incidents } from "../panels/problems.tsx";
import { EventList, Inspect } from "../panels/records.tsx";
import { TaskTable } from "../panels/task-table.tsx";
import { UsageCharts } from "../panels/usage-charts.tsx";
import { describeRole } from "./nodes.tsx";
import { NotFound } from "./not-found.tsx";
import { formatResources } from "./service.tsx";

const tabs = { "": "Summary", tasks: "Tasks", events: "Events", inspect: "Inspect" };

export function Node({ id, tab }: { id: string; tab: string }) {
  const node = useRow("nodes", id);
  if (node === undefined) return <NotFound kind="node" />;
  const nodeId = node.id;
  return (
    <>
      <PageHead
        title={node.name}
        parent={<a href={href("nodes")}>Nodes</a>}
        badge={<Badge {...statusOfNode(node)} />}
      >
        <RetryMoves nodeId={nodeId} />
        {node.actions.map((kind) => (
          <ActionButton
            key={kind}
            action={kind === "drain" ? { kind, nodeId, movesVolumes: false } : { kind, nodeId }}
          />
        ))}
        <ActionButton action={{ kind: "label", nodeId, set: [], remove: [] }} />
      </PageHead>
      <Tabs tabs={tabs} current={tab} hrefOf={(next) => href("nodes", id, next)} />
      {tab === "" && <Summary node={node} />}
      {tab === "tasks" && <TaskTable owner="node" id={node.id} />}
      {tab === "events" && (
        <Card title="Events">
          <EventList nodeId={node.id} />
        </Card>
      )}
      {tab === "inspect" && <Inspect kind="node" id={node.id} />}
    </>
  );
}

function Summary({ node }: { node: NodeSummary }) {
  const { id, address, availability, platform, version, capacity, reserved, runningTasks } = node;
  const { diskUsedBytes = 0, diskTotalBytes = 0 } =
    useUsage({ withNodes: true, nodeIds: [id] }).get(id) ?? {};
  return (
    <>
      <Incidents id={id} />
      {node.moves.length > 0 && (
        <Notice tone="busy">
          {node.moves.map((move) => (
            <p key={move}>{move}</p>
          ))}
        </Notice>
      )}
      <div className="columns">
        <Card title="Details">
          <Facts
            facts={{
              Role: describeRole(node),
              Availability: capitalize(availability),
              Address: address,
              Platform: platform,
              Version: version,
              Labels: Object.entries(node.labels)
                .map((pair) => pair.join("="))
                .sort()
                .join(", "),
            }}
          />
        </Card>
        <Card title="Resources" tools={<ActionButton action={{ kind: "prune", name: id }} />}>
          <Facts
            facts={{
              "Running tasks": String(runningTasks),
              Capacity: formatResources(capacity),
              Reserved: formatResources(reserved),
              Disk:
                diskTotalBytes > 0 &&
                `${formatBytes(diskUsedBytes)} of ${formatBytes(diskTotalBytes)} used`,
            }}
          />
        </Card>
      </div>
      <UsageCharts kind="node" id={id} />
    </>
  );
}
