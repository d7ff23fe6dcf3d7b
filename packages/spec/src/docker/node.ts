import type { Node, NodeDescription, NodeSpec } from "@swarmkit/proto/types";
import { judgeFitness } from "../fitness/index.ts";
import type { TemplateFields } from "../template/template-values.ts";
import { toAnnotations, toGenericResource, toMeta, toTopology } from "./common.ts";
import { toAmounts } from "./task-spec.ts";
import { bytes, group, ifSet, integer, text, word } from "./values.ts";

export function toDockerNode(node: Node): TemplateFields {
  const { fault } = judgeFitness(node);
  const message = node.status.message || (fault === undefined ? "" : `unfit: ${fault.kind}`);
  const { spec, status } = node;
  return group(
    {
      ID: node.id,
      Meta: toMeta(node.meta),
      Spec: toNodeSpec(spec),
      Description: toDescription(node.description),
      Status: group({ State: word(status.state), Message: message, Addr: status.addr }),
      ManagerStatus: ifSet(node.managerStatus, ({ leader, reachability, addr }) =>
        group({ Leader: leader, Reachability: word(reachability), Addr: addr }),
      ),
    },
    { always: ["ID"], embeds: ["Meta"] },
  );
}

export function toNodeSpec(spec: NodeSpec): TemplateFields {
  return group(
    {
      Annotations: toAnnotations(spec.annotations),
      // Docker shows the desired role; the actual role follows later.
      Role: word(spec.desiredRole),
      Availability: word(spec.availability),
    },
    { embeds: ["Annotations"] },
  );
}

const noBytes = new Uint8Array();

function toDescription(description: NodeDescription | undefined): TemplateFields {
  const { hostname = "", platform, resources, engine, tlsInfo, csiInfo = [] } = description ?? {};
  return group({
    Hostname: hostname,
    Platform: group({ Architecture: platform?.architecture ?? "", OS: platform?.os ?? "" }),
    Resources: group({
      ...toAmounts(resources),
      GenericResources: (resources?.generic ?? []).map(toGenericResource),
    }),
    Engine: group({
      EngineVersion: engine?.engineVersion ?? "",
      Labels: { entries: engine?.labels ?? {} },
      Plugins: (engine?.plugins ?? []).map(({ type, name }) => group({ Type: type, Name: name })),
    }),
    TLSInfo: group({
      TrustRoot: text(tlsInfo?.trustRoot ?? noBytes),
      CertIssuerSubject: bytes(tlsInfo?.certIssuerSubject ?? noBytes),
      CertIssuerPublicKey: bytes(tlsInfo?.certIssuerPublicKey ?? noBytes),
    }),
    CSIInfo: csiInfo.map((info) =>
      group({
        PluginName: info.pluginName,
        NodeID: info.nodeId,
        MaxVolumesPerNode: integer(info, "maxVolumesPerNode"),
        AccessibleTopology: ifSet(info.accessibleTopology, toTopology),
      }),
    ),
  });
}
