import type { Cluster, Service, Task } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { toMemberName } from "@swarmkit/spec/clusters";
import { healthGraceRow, readOvertimeMs, readSetting } from "@swarmkit/spec/defaults";
import { taskMarkers } from "@swarmkit/spec/labels";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { emptyAnnotations, emptyList, emptyMeta } from "./empty.ts";

/** The inputs for creating a task. */
export interface NewTaskOptions {
  readonly id: string;
  readonly service: Service;
  /** Supplies the default log driver and start period. Without a cluster object there are none. */
  readonly cluster: Cluster | undefined;
  /** Numbered from 1 for replicated services and from 0 for replicated jobs. Always 0 in global modes. */
  readonly slot: number;
  /** Set only in global modes. Other tasks get their node from the scheduler. */
  readonly nodeId: string;
  readonly now: Millis;
}

/** Creates a task in state NEW, with desired state RUNNING, or COMPLETE for a job. */
export function newTask(options: NewTaskOptions): Task {
  const { id, service, cluster, slot, nodeId, now } = options;
  const isOfJob = isJob(service.spec);
  // Only the node knows whether the image has a health check.
  const graceMs = readSetting(healthGraceRow, service.spec, cluster?.spec);
  const overtimeMs = readOvertimeMs(service.spec, cluster?.spec);
  const member = toMemberName(service.spec, slot);
  const labels = {
    ...(graceMs > 0 && { [taskMarkers.startPeriod]: String(graceMs) }),
    ...(overtimeMs > 0 && { [taskMarkers.overtime]: String(overtimeMs) }),
    ...(member !== "" && { [taskMarkers.member]: member }),
  };
  return {
    id,
    meta: emptyMeta,
    spec: service.spec.task,
    serviceId: service.id,
    slot,
    nodeId,
    annotations: graceMs > 0 || member !== "" ? { ...emptyAnnotations, labels } : emptyAnnotations,
    serviceAnnotations: service.spec.annotations,
    status: {
      timestamp: toTimestamp(now),
      state: "NEW",
      message: "created",
      err: "",
      container: undefined,
      portStatus: undefined,
      appliedBy: "",
      appliedAt: undefined,
    },
    desiredState: isOfJob ? "COMPLETE" : "RUNNING",
    networks: emptyList,
    // The allocator fills in the ports and virtual IPs.
    endpoint: { spec: service.spec.endpoint, ports: emptyList, virtualIps: emptyList },
    logDriver: service.spec.task.logDriver ?? cluster?.spec.taskDefaults.logDriver,
    specVersion: service.specVersion,
    assignedGenericResources: emptyList,
    jobIteration: isOfJob ? service.jobStatus?.jobIteration : undefined,
    volumes: emptyList,
  };
}
