// Finds the uses of a shared volume that local volumes cannot serve.
import type { Node, ServiceSpec } from "@swarmkit/proto/types";
import { isGlobal, meetsConstraints } from "@swarmkit/spec";
import {
  isPerNodeWriter,
  listVolumeMounts,
  slotOfService,
  type VolumeMount,
} from "@swarmkit/spec/local-data";
import { isPending } from "@swarmkit/spec/problems";
import { ownerIdOf } from "@swarmkit/spec/releases";

export interface SharedVolume {
  readonly other: ServiceSpec;
  readonly mount: VolumeMount;
  readonly otherMount: VolumeMount;
}

export interface SharingProblem {
  readonly what: string;
  readonly why: string;
  readonly remedy: string;
}

const networkStorage = "use an NFS or cluster volume";

export function mountsOf(spec: ServiceSpec): readonly VolumeMount[] {
  return listVolumeMounts(slotOfService({ id: spec.annotations.name, spec }, 1));
}

/** Returns the volumes that the service has in common with another, and that one of the two writes to. */
export function listSharedVolumes(
  spec: ServiceSpec,
  all: readonly ServiceSpec[],
): readonly SharedVolume[] {
  const mounts = mountsOf(spec);
  const isOther = (other: ServiceSpec): boolean =>
    other.annotations.name !== spec.annotations.name && ownerIdOf(other) === undefined;
  return (mounts.length === 0 ? [] : all.filter(isOther)).flatMap((other) =>
    mountsOf(other).flatMap((otherMount) => {
      const mount = mounts.find(({ name }) => name === otherMount.name);
      return mount && (mount.isWritable || otherMount.isWritable)
        ? { other, mount, otherMount }
        : [];
    }),
  );
}

/** Returns undefined if the two services will see the same files, or are both meant to see those of their node. */
export function findSharingProblem(
  spec: ServiceSpec,
  { other, mount, otherMount }: SharedVolume,
  nodes: readonly Node[],
): SharingProblem | undefined {
  const nodesOf = ({ task }: ServiceSpec): readonly Node[] =>
    nodes.filter((node) => !isPending(node) && meetsConstraints(task, node));
  const [own, others] = [nodesOf(spec), nodesOf(other)];
  const names = [spec, other].map(({ annotations }) => annotations.name).sort();
  const what = `services ${names.join(" and ")} will not see the same files in volume ${mount.name}`;
  const spread = [
    ...(isPerNodeWriter(spec, mount) && own.length > 1 ? [spec] : []),
    ...(isPerNodeWriter(other, otherMount) && others.length > 1 ? [other] : []),
  ];
  const [writer] = spread;
  if (writer !== undefined && !(isGlobal(spec) && isGlobal(other))) {
    const why = `${writer.annotations.name} runs on several nodes, and each has its own local volume`;
    return {
      what,
      why,
      remedy: `run one replica, constrain both to one node, or ${networkStorage}`,
    };
  }
  if (own.length === 0 || others.length === 0 || own.some((node) => others.includes(node)))
    return undefined;
  const why = "a local volume is on one node, and no node meets the constraints of both";
  return { what, why, remedy: `give them the same constraints, or ${networkStorage}` };
}
