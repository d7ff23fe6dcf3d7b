// Accessors for the nested messages of a service spec, with the defaults that apply when a message is absent.

import type {
  ContainerSpec,
  ContainerSpecDNSConfig,
  HealthConfig,
  Placement,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  UpdateConfig,
} from "@swarmkit/proto/types";
import { defaultPlacement, defaultRestartPolicy, defaultUpdateConfig } from "@swarmkit/spec";
import { changeContainer, changeTask } from "../../operations/service/change-spec.ts";
import type { Part } from "./value-setting.ts";

export const containerPart: Part<ContainerSpec> = {
  path: "task.container",
  place: "container",
  read: ({ task }) => task.container,
  change: changeContainer,
};

export const dnsPart: Part<ContainerSpecDNSConfig> = {
  path: "task.container.dnsConfig",
  place: "container",
  read: ({ task }) => task.container?.dnsConfig,
  change: (spec, changes) => {
    const before = spec.task.container?.dnsConfig ?? { nameservers: [], search: [], options: [] };
    return containerPart.change(spec, { dnsConfig: { ...before, ...changes } });
  },
};

export const healthPart: Part<HealthConfig> = {
  path: "task.container.healthcheck",
  place: "health",
  read: ({ task }) => task.container?.healthcheck,
  change: (spec, changes) => {
    const before = spec.task.container?.healthcheck ?? { test: [], retries: 0 };
    // Setting any health check option re-enables a disabled check.
    const test = before.test[0] === "NONE" ? [] : before.test;
    return containerPart.change(spec, { healthcheck: { ...before, test, ...changes } });
  },
};

export const resourcesPart: Part<ResourceRequirements> = {
  path: "task.resources",
  place: "limits",
  read: ({ task }) => task.resources,
  change: (spec, changes) =>
    changeTask(spec, { resources: { ...spec.task.resources, ...changes } }),
};

export const limitsPart: Part<Resources> = resourcesSide("limits");
export const reservationsPart: Part<Resources> = resourcesSide("reservations");

function resourcesSide(side: "limits" | "reservations"): Part<Resources> {
  return {
    path: `task.resources.${side}`,
    place: side,
    read: ({ task }) => task.resources?.[side],
    change: (spec, changes) => {
      const before = spec.task.resources?.[side] ?? { nanoCpus: 0, memoryBytes: 0, generic: [] };
      return resourcesPart.change(spec, { [side]: { ...before, ...changes } });
    },
  };
}

export const placementPart: Part<Placement> = {
  path: "task.placement",
  place: "placement",
  read: ({ task }) => task.placement,
  change: (spec, changes) =>
    changeTask(spec, { placement: { ...defaultPlacement, ...spec.task.placement, ...changes } }),
};

/** The delay is left unset, so that the manager applies its own default. */
const restartDefaults: RestartPolicy = { ...defaultRestartPolicy, delay: undefined };

export const restartPart: Part<RestartPolicy> = {
  path: "task.restart",
  place: "restart",
  read: ({ task }) => task.restart,
  change: (spec, changes) =>
    changeTask(spec, { restart: { ...(spec.task.restart ?? restartDefaults), ...changes } }),
};

export const updatePart: Part<UpdateConfig> = rolloutPart("update");
export const rollbackPart: Part<UpdateConfig> = rolloutPart("rollback");

function rolloutPart(kind: "update" | "rollback"): Part<UpdateConfig> {
  return {
    path: kind,
    place: kind,
    read: (spec) => spec[kind],
    change: (spec, changes) => ({
      ...spec,
      [kind]: { ...(spec[kind] ?? defaultUpdateConfig), ...changes },
    }),
  };
}
