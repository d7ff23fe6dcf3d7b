// Checks whether the data in local volumes is where its services are, and will stay there.
import type { Cluster, Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import { readLabel } from "@swarmkit/spec/labels";
import { type VolumeIndex, withRivals } from "@swarmkit/spec/local-data";
import { stickyVolumesPolicy } from "@swarmkit/spec/policies";
import { nameSome, serviceName } from "../format/names.ts";
import { isUnprotected, unprotectedRisk } from "../format/unprotected-volumes.ts";
import type { Finding } from "./finding.ts";

export interface LocalDataFacts {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly cluster?: Cluster | undefined;
  readonly volumes?: VolumeIndex;
}

export function checkLocalData(facts: LocalDataFacts): readonly Finding[] {
  return [...checkDiverged(facts), ...checkUnprotected(facts)];
}

function checkDiverged({ volumes }: LocalDataFacts): readonly Finding[] {
  const names = new Set(volumes?.all.map(({ name }) => name));
  const diverged = [...names].flatMap((name) => volumes?.currentOf(name) ?? []);
  return diverged
    .filter(({ rivals }) => rivals.length > 0)
    .map((current) => {
      const { name, hostname } = current.record;
      const hosts = withRivals(current).map(({ record }) => record.hostname);
      return {
        subject: "managers",
        weight: "limits",
        what: `volume ${name} has diverged on ${nameSome(hosts)}`,
        why: `a task started on ${hostname} without the volume's data, and each copy has writes that the other lacks`,
        remedy: `compare them, and run 'swarmctl volume choose ${name} --node NODE'`,
      };
    });
}

function checkUnprotected({ services, nodes, cluster }: LocalDataFacts): readonly Finding[] {
  const exposed = services.filter(
    ({ spec }) => isUnprotected(spec, nodes, cluster?.spec) && !isStickinessSet(spec),
  );
  if (exposed.length === 0) return [];
  return [
    {
      subject: "managers",
      weight: "note",
      what: `services are not bound to their local volumes: ${nameSome(exposed.map(serviceName))}`,
      why: unprotectedRisk,
      remedy: "swarmctl cluster update --sticky-volumes",
    },
  ];
}

function isStickinessSet({ annotations }: ServiceSpec): boolean {
  return readLabel(annotations.labels, stickyVolumesPolicy.label) !== undefined;
}
