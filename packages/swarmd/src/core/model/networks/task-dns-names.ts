import type { Task } from "@swarmkit/proto/types";
import { readLabel, serviceMarkers, taskMarkers } from "@swarmkit/spec/labels";
import { expandTemplate, isTemplate } from "@swarmkit/spec/template";
import { type TemplateNode, taskScope } from "../task-scope.ts";

/** The length of a container's short ID, which is also its default hostname. */
export const shortIdLength = 12;

/**
 * Returns the DNS names of a task's container, primary name first. Empty for a standalone container whose names are not
 * known yet.
 */
export function dnsNamesOf(task: Task, node: TemplateNode): readonly string[] {
  const { nodeId, serviceAnnotations, slot, spec, status } = task;
  if (spec.attachment !== undefined) return spec.networks[0]?.aliases ?? [];
  // A stand-in has its replica's hostname, but must not get that replica's traffic.
  const isStandIn = serviceMarkers.standsIn in serviceAnnotations.labels;
  const names = [
    `${serviceAnnotations.name}.${slot === 0 ? nodeId : slot}`,
    isStandIn ? "" : hostnameOf(task, node),
    readLabel(task.annotations.labels, taskMarkers.member) ?? "",
    status.container?.containerId.slice(0, shortIdLength) ?? "",
  ];
  return [...new Set(names)].filter((name) => name !== "");
}

/** Returns an empty string for an invalid template. The node rejects such a task. */
export function hostnameOf(task: Task, node: TemplateNode): string {
  const hostname =
    task.spec.container?.hostname ||
    (readLabel(task.annotations.labels, taskMarkers.hostname) ?? "");
  if (!isTemplate(hostname)) return hostname;
  const expanded = expandTemplate(hostname, taskScope(task, node));
  return expanded.ok ? expanded.value : "";
}
