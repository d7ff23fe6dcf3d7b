import type {
  TopologyRequirement,
  Volume,
  VolumeAccessMode,
  VolumeInfo,
  VolumePublishStatus,
  VolumeSpec,
} from "@swarmkit/proto/types";
import type { TemplateFields } from "../template/template-values.ts";
import { mapOrNull, toMeta, toTopology } from "./common.ts";
import { group, ifSet, integer, time, word } from "./values.ts";

/** Converts a cluster volume to the form that `/volumes` returns. */
export function toDockerVolume(volume: Volume): TemplateFields {
  const { annotations, driver } = volume.spec;
  return group(
    {
      ClusterVolume: group(
        {
          ID: volume.id,
          Meta: toMeta(volume.meta),
          Spec: toSpec(volume.spec),
          PublishStatus: volume.publishStatus.map(toPublishStatus),
          Info: ifSet(volume.volumeInfo, toInfo),
        },
        { always: ["ID"], embeds: ["Meta"] },
      ),
      // The only timestamp that the API returns in Go's default print format.
      CreatedAt: time(volume.meta.createdAt).print(),
      Driver: driver?.name ?? "",
      Labels: mapOrNull(annotations.labels),
      Mountpoint: "",
      Name: annotations.name,
      Options: mapOrNull(driver?.options ?? {}),
      Scope: "global",
    },
    { always: "all" },
  );
}

function toSpec(spec: VolumeSpec): TemplateFields {
  return group({
    Group: spec.group,
    AccessMode: ifSet(spec.accessMode, toAccessMode),
    AccessibilityRequirements: ifSet(spec.AccessibilityRequirements, toRequirements),
    CapacityRange: ifSet(spec.capacityRange, (range) =>
      group(
        {
          RequiredBytes: integer(range, "requiredBytes"),
          LimitBytes: integer(range, "limitBytes"),
        },
        { always: "all" },
      ),
    ),
    Secrets: spec.secrets.map(({ key, secret }) =>
      group({ Key: key, Secret: secret }, { always: "all" }),
    ),
    Availability: word(spec.availability),
  });
}

function toAccessMode({ scope, sharing, mount, block }: VolumeAccessMode): TemplateFields {
  return group({
    Scope: word(scope).replace("-node", ""),
    Sharing: word(sharing).replace("-", ""),
    MountVolume: ifSet(mount, ({ fsType, mountFlags }) =>
      group({ FsType: fsType, MountFlags: mountFlags }),
    ),
    BlockVolume: ifSet(block, () => group({})),
  });
}

function toRequirements({ requisite, preferred }: TopologyRequirement): TemplateFields {
  return group({ Requisite: requisite.map(toTopology), Preferred: preferred.map(toTopology) });
}

function toPublishStatus({ nodeId, state, publishContext }: VolumePublishStatus): TemplateFields {
  return group({
    NodeID: nodeId,
    State: state === "PENDING_UNPUBLISH" ? "pending-controller-unpublish" : word(state),
    PublishContext: { entries: publishContext },
  });
}

function toInfo(info: VolumeInfo): TemplateFields {
  return group({
    CapacityBytes: integer(info, "capacityBytes"),
    VolumeContext: { entries: info.volumeContext },
    VolumeID: info.volumeId,
    AccessibleTopology: info.accessibleTopology.map(toTopology),
  });
}
