// Turns a task's identity into the fields that every agent obeys, including Docker's. The stored task keeps its service's
// spec, so that no leader takes it for outdated.

import type { ContainerSpec, Node, Task } from "@swarmkit/proto/types";
import { readLabel, reportedLabels, taskMarkers } from "@swarmkit/spec/labels";
import {
  listFeatures,
  networkModePolicy,
  readTaskPolicy,
  utsPolicy,
} from "@swarmkit/spec/policies";
import { findStandIn } from "../local-data/stand-ins.ts";
import { isStandby } from "../model/networks/fixed-addresses.ts";
import { addressRoleOf, listKeepable } from "../model/networks/kept-addresses.ts";
import { hostnameOf } from "../model/networks/task-dns-names.ts";
import { withTaskLabels } from "../model/task-markers.ts";
import { formatOwner } from "../model/task-scope.ts";
import type { ReadView } from "../store/types.ts";

export function applyIdentity(view: ReadView, task: Task, node: Node | undefined): Task {
  return withOwner(view, withHostname(withAddressRole(task, node), node), node);
}

function withAddressRole(task: Task, node: Node | undefined): Task {
  if (addressRoleOf(task) !== "standby") return task;
  if (task.desiredState === "RUNNING") return { ...task, desiredState: "READY" };
  if (!isStandby(task) || listFeatures(node ?? {}).includes("clusters")) return task;
  // An earlier release prepares a moving task without waiting for its addresses only if they are fixed.
  const networks = task.spec.networks.map((wanted) => {
    const kept = listKeepable(task).find(({ network }) => network?.id === wanted.target);
    return kept ? { ...wanted, addresses: kept.addresses } : wanted;
  });
  return { ...task, spec: { ...task.spec, networks } };
}

function withHostname(task: Task, node: Node | undefined): Task {
  const hostname = readLabel(task.annotations.labels, taskMarkers.hostname);
  const { container } = task.spec;
  if (hostname === undefined || container === undefined) return task;
  const hasHostsName =
    readLabel(node?.description?.engine?.labels, reportedLabels.executor) === "process" ||
    readTaskPolicy(utsPolicy, container) === "host" ||
    task.networks.some(({ network }) => network?.spec.driverConfig?.name === "host");
  return hasHostsName ? task : withContainer(task, { ...container, hostname });
}

function withOwner(view: ReadView, task: Task, node: Node | undefined): Task {
  const standIn = findStandIn(view, task);
  const { container } = task.spec;
  if (standIn === undefined || container === undefined) return task;
  const labels = { [taskMarkers.owner]: formatOwner(standIn.owner, standIn.slot) };
  const labeled = withTaskLabels(task, labels);
  const hostname = hostnameOf(labeled, node?.description ?? { hostname: "" });
  if (hostname === "" || readTaskPolicy(networkModePolicy, container) !== "none") return labeled;
  // Without a network, the engine does not make the hostname resolve, and some servers then refuse to start.
  const hosts = [...container.hosts, `127.0.0.1 ${hostname}`];
  return withContainer(labeled, { ...container, hosts });
}

function withContainer(task: Task, container: ContainerSpec): Task {
  return { ...task, spec: { ...task.spec, container } };
}
