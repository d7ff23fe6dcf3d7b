import type { Service } from "@swarmkit/proto/types";
import type { TaskCounts } from "@swarmkit/spec";
import { type MemberRole, splitService } from "@swarmkit/spec/pods";
import { type Detail, detail, formatDetails, heading, under } from "../../format/details.ts";
import { roleDetails } from "../../format/inspect-container.ts";
import { formatReplicas } from "../../format/service-table.ts";
import { formatAgo } from "../../format/time.ts";
import { detailsAt } from "./table.ts";

/** Formats a service for `service inspect`. */
export function formatService(
  whole: Service,
  facts: { readonly counts: TaskCounts | undefined; readonly nowMs: number },
  status: readonly Detail[] = [],
): string {
  const [main, ...others] = splitService(whole.spec);
  const service = { ...whole, spec: main?.spec ?? whole.spec };
  const { annotations, task } = service.spec;
  return formatDetails([
    ...detail(0, "ID", service.id),
    ...detail(0, "Name", annotations.name),
    ...detailsAt("service", service, 0),
    ...detail(0, "Replicas", formatReplicas(service, facts.counts)),
    ...detail(0, "Last Run", formatAgo(service.jobStatus?.lastExecution, facts.nowMs)),
    ...updateDetails(service, facts.nowMs),
    heading(0, "Template"),
    ...(task.container === undefined ? [] : [heading(1, "Container")]),
    ...detail(2, "Name", main?.role.name ?? ""),
    ...detailsAt("container", service, 2),
    ...under(2, "Health Check", detailsAt("health", service, 3)),
    ...detail(1, "Generic", task.generic?.kind ?? ""),
    ...detailsAt("placement", service, 2),
    ...under(1, "Resources", [
      ...under(2, "Reservations", detailsAt("reservations", service, 3)),
      ...under(2, "Limits", detailsAt("limits", service, 3)),
    ]),
    ...detailsAt("task", service, 1),
    ...under(1, "Restart Policy", detailsAt("restart", service, 2)),
    ...others.flatMap(({ role, spec }) => memberDetails(role, { ...whole, spec })),
    ...under(0, "Update Config", detailsAt("update", service, 1)),
    ...under(0, "Rollback Config", detailsAt("rollback", service, 1)),
    ...detailsAt("endpoint", service, 0),
    ...status,
  ]);
}

function memberDetails(role: MemberRole, part: Service): readonly Detail[] {
  return [
    ...roleDetails(role, 1),
    ...detailsAt("container", part, 2),
    ...under(2, "Health Check", detailsAt("health", part, 3)),
    ...under(2, "Reservations", detailsAt("reservations", part, 3)),
    ...under(2, "Limits", detailsAt("limits", part, 3)),
    ...detailsAt("task", part, 2),
  ];
}

function updateDetails({ updateStatus: status }: Service, nowMs: number): readonly Detail[] {
  if (status === undefined) return [];
  return [
    heading(0, "Update Status"),
    ...detail(1, "State", status.state),
    ...detail(1, "Started", formatAgo(status.startedAt, nowMs)),
    ...detail(1, "Completed", formatAgo(status.completedAt, nowMs)),
    ...detail(1, "Message", status.message),
  ];
}
