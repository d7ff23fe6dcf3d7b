// Describes a service's change as a step of a plan. Variables, commands and labels can hold secrets, so it shows no
// values of theirs.
import type { Resources, ServiceSpec } from "@swarmkit/proto/types";
import { listExtendedOptions, routesOf } from "@swarmkit/spec/gateway";
import { loopbackPortsPolicy, readPolicy } from "@swarmkit/spec/policies";
import { formatBytes, formatCpus } from "@swarmkit/spec/text";
import { variableName } from "../../base/parse/environment.ts";
import { formatPinnedImage } from "../../format/images.ts";
import type { ChangeStep, FieldChange } from "../../view-model/steps.ts";
import { listFieldChanges } from "./find-changes.ts";

type List = (spec: ServiceSpec) => readonly string[];

const listRoutes: List = (spec) =>
  routesOf(spec).map((route) => {
    const { allow, auth, host, path, port, redirect } = route;
    return `${host}${path} (${[
      redirect ? `to ${redirect}` : `port ${port}`,
      ...(allow ? [`only for ${allow.join(", ")}`] : []),
      ...(auth ? ["with a password"] : []),
      ...listExtendedOptions(route),
    ].join(", ")})`;
  });

const listPorts: List = (spec) =>
  (spec.endpoint?.ports ?? []).map(({ protocol, publishedPort, targetPort }) => {
    const isLoopback = readPolicy(loopbackPortsPolicy, spec).some(
      (it) =>
        it.protocol === protocol &&
        it.publishedPort === publishedPort &&
        it.targetPort === targetPort,
    );
    const address = isLoopback ? "127.0.0.1:" : "";
    return `${address}${publishedPort || "auto"}:${targetPort}/${protocol.toLowerCase()}`;
  });

const listVolumes: List = ({ task }) =>
  (task.container?.mounts ?? []).map(({ readonly, source, target }) =>
    [source, target, readonly && "ro"].filter(Boolean).join(":"),
  );

/** The settings whose values are safe to show, by Compose key. */
const lists: Readonly<Record<string, List>> = {
  ports: listPorts,
  volumes: listVolumes,
  secrets: ({ task }) => (task.container?.secrets ?? []).map((it) => it.secretName),
  configs: ({ task }) => (task.container?.configs ?? []).map((it) => it.configName),
  "deploy.placement": ({ task }) => task.placement?.constraints ?? [],
  "deploy.resources": ({ task: { resources } }) => [
    ...listAmounts("limit", resources?.limits),
    ...listAmounts("reservation", resources?.reservations),
  ],
};

export function toNewService(spec: ServiceSpec): ChangeStep {
  const values = {
    image: [formatPinnedImage(spec.task.container?.image ?? "")],
    replicas: spec.replicated && spec.replicated.replicas !== 1 ? [spec.replicated.replicas] : [],
    routes: listRoutes(spec),
    ports: listPorts(spec),
    volumes: listVolumes(spec),
  };
  const fields = Object.entries(values)
    .filter(([, items]) => items.length > 0)
    .map(([field, items]) => ({ field, to: items.join(", ") }));
  return { kind: "change", effect: "create", type: "service", name: spec.annotations.name, fields };
}

export function toServiceChange(before: ServiceSpec, after: ServiceSpec): ChangeStep {
  const fields = listFieldChanges(before, after).flatMap((change): readonly FieldChange[] => {
    const { field } = change;
    const detailed = field === "environment" ? compareVariables(before, after) : [];
    if (detailed.length > 0) return detailed;
    // Routes are one of many labels.
    if (field === "deploy.labels") return [...compare("routes", listRoutes, before, after), change];
    const list = Object.hasOwn(lists, field) ? lists[field] : undefined;
    return [(list && compare(field, list, before, after)[0]) ?? change];
  });
  const { name } = after.annotations;
  return { kind: "change", effect: "update", type: "service", name, fields };
}

/** Names only the items that differ. */
function compare(
  field: string,
  list: List,
  before: ServiceSpec,
  after: ServiceSpec,
): readonly FieldChange[] {
  const [old, next] = [new Set(list(before)), new Set(list(after))];
  const [from, to] = [[...old.difference(next)].join(", "), [...next.difference(old)].join(", ")];
  if (from !== "" && to !== "") return [{ field, from, to }];
  if (to !== "") return [{ field, to, remark: "added" }];
  return from === "" ? [] : [{ field, from, remark: "removed" }];
}

function compareVariables(before: ServiceSpec, after: ServiceSpec): readonly FieldChange[] {
  const read = ({ task }: ServiceSpec): ReadonlyMap<string, string> =>
    new Map(task.container?.env.map((it) => [variableName(it), it]));
  const [old, next] = [read(before), read(after)];
  const names = [...new Set([...old.keys(), ...next.keys()])].sort();
  const groups = Map.groupBy(
    names.filter((name) => old.get(name) !== next.get(name)),
    (name) => {
      if (!old.has(name)) return "added";
      if (!next.has(name)) return "removed";
      return next.get(name) === `${name}=` ? "set to empty" : "changed";
    },
  );
  return [...groups].map(([remark, group]) => ({
    field: "environment",
    [remark === "removed" ? "from" : "to"]: group.join(", "),
    remark,
  }));
}

function listAmounts(kind: string, amounts: Resources | undefined): readonly string[] {
  return [
    ...(amounts?.nanoCpus ? [`CPU ${kind} ${formatCpus(amounts.nanoCpus)}`] : []),
    ...(amounts?.memoryBytes ? [`memory ${kind} ${formatBytes(amounts.memoryBytes)}`] : []),
  ];
}
