// Maps every Control API RPC to its handler. The shell looks up the handler by method name. It runs reads against the
// committed state, and writes in a transaction that is committed only on success. Any preparation that a write needs is
// done before the transaction.
import type { MessageTypes } from "@swarmkit/proto/types";
import type { Outcome } from "../lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { updateCluster } from "./cluster-update.ts";
import { getCluster, listClusters } from "./clusters.ts";
import type { ControlContext, Need } from "./context.ts";
import { createExtension, getExtension, removeExtension } from "./extensions.ts";
import { createNetwork, getNetwork, listNetworks, removeNetwork } from "./networks.ts";
import { removeNode } from "./node-removal.ts";
import { getNode, listNodes, updateNode } from "./nodes.ts";
import {
  createResource,
  getResource,
  listResources,
  removeResource,
  updateResource,
} from "./resources.ts";
import {
  createConfig,
  createSecret,
  getConfig,
  getSecret,
  listConfigs,
  listSecrets,
  removeConfig,
  removeSecret,
  updateConfig,
  updateSecret,
} from "./secrets-and-configs.ts";
import { listServiceStatuses } from "./service-statuses.ts";
import {
  createService,
  getService,
  listServices,
  removeService,
  updateService,
} from "./services.ts";
import { getTask, listTasks, removeTask } from "./tasks.ts";
import { createVolume, getVolume, listVolumes, removeVolume, updateVolume } from "./volumes.ts";

/** The RPC names. A test checks that they exactly match the protobuf service definition. */
export type ControlMethod =
  | "GetNode"
  | "ListNodes"
  | "UpdateNode"
  | "RemoveNode"
  | "GetTask"
  | "ListTasks"
  | "RemoveTask"
  | "GetService"
  | "ListServices"
  | "CreateService"
  | "UpdateService"
  | "RemoveService"
  | "ListServiceStatuses"
  | "GetNetwork"
  | "ListNetworks"
  | "CreateNetwork"
  | "RemoveNetwork"
  | "GetCluster"
  | "ListClusters"
  | "UpdateCluster"
  | "GetSecret"
  | "UpdateSecret"
  | "ListSecrets"
  | "CreateSecret"
  | "RemoveSecret"
  | "GetConfig"
  | "UpdateConfig"
  | "ListConfigs"
  | "CreateConfig"
  | "RemoveConfig"
  | "GetExtension"
  | "CreateExtension"
  | "RemoveExtension"
  | "GetResource"
  | "UpdateResource"
  | "ListResources"
  | "CreateResource"
  | "RemoveResource"
  | "CreateVolume"
  | "GetVolume"
  | "UpdateVolume"
  | "ListVolumes"
  | "RemoveVolume";

export type ControlRequest<M extends ControlMethod> = MessageTypes[`${M}Request`];
export type ControlResponse<M extends ControlMethod> = MessageTypes[`${M}Response`];

/** Handles one RPC. Requests are decoded messages, with defaults filled in for omitted fields. */
export type ControlHandler<M extends ControlMethod> =
  | {
      readonly kind: "read";
      readonly run: (
        request: ControlRequest<M>,
        view: ReadView,
        context: ControlContext,
      ) => Outcome<ControlResponse<M>>;
    }
  | {
      readonly kind: "write";
      /** Returns the preparation that the request needs. Omitted if the store and the context are sufficient. */
      readonly needs?: (request: ControlRequest<M>) => Need | undefined;
      readonly run: (
        request: ControlRequest<M>,
        tx: WriteTransaction,
        context: ControlContext,
      ) => Outcome<ControlResponse<M>>;
    };

/** The handler for each RPC. The mapped type ensures that none is missing. */
export const controlHandlers: { readonly [M in ControlMethod]: ControlHandler<M> } = {
  GetNode: { kind: "read", run: getNode },
  ListNodes: { kind: "read", run: listNodes },
  UpdateNode: { kind: "write", run: updateNode },
  RemoveNode: { kind: "write", run: removeNode },
  GetTask: { kind: "read", run: getTask },
  ListTasks: { kind: "read", run: listTasks },
  RemoveTask: { kind: "write", run: removeTask },
  GetService: { kind: "read", run: getService },
  ListServices: { kind: "read", run: listServices },
  CreateService: {
    kind: "write",
    needs: ({ spec }) => spec && { kind: "signatures", spec, serviceId: "" },
    run: createService,
  },
  UpdateService: {
    kind: "write",
    needs: ({ rollback, serviceId, spec }) =>
      rollback === "PREVIOUS" ? undefined : spec && { kind: "signatures", spec, serviceId },
    run: updateService,
  },
  RemoveService: { kind: "write", run: removeService },
  ListServiceStatuses: { kind: "read", run: listServiceStatuses },
  GetNetwork: { kind: "read", run: getNetwork },
  ListNetworks: { kind: "read", run: listNetworks },
  CreateNetwork: { kind: "write", run: createNetwork },
  RemoveNetwork: { kind: "write", run: removeNetwork },
  GetCluster: { kind: "read", run: getCluster },
  ListClusters: { kind: "read", run: listClusters },
  UpdateCluster: {
    kind: "write",
    needs: (request) => ({ kind: "root", request }),
    run: updateCluster,
  },
  GetSecret: { kind: "read", run: getSecret },
  UpdateSecret: { kind: "write", run: updateSecret },
  ListSecrets: { kind: "read", run: listSecrets },
  CreateSecret: {
    kind: "write",
    needs: ({ spec }) => spec?.driver && { kind: "driver", driver: spec.driver },
    run: createSecret,
  },
  RemoveSecret: { kind: "write", run: removeSecret },
  GetConfig: { kind: "read", run: getConfig },
  UpdateConfig: { kind: "write", run: updateConfig },
  ListConfigs: { kind: "read", run: listConfigs },
  CreateConfig: { kind: "write", run: createConfig },
  RemoveConfig: { kind: "write", run: removeConfig },
  GetExtension: { kind: "read", run: getExtension },
  CreateExtension: { kind: "write", run: createExtension },
  RemoveExtension: { kind: "write", run: removeExtension },
  GetResource: { kind: "read", run: getResource },
  UpdateResource: { kind: "write", run: updateResource },
  ListResources: { kind: "read", run: listResources },
  CreateResource: { kind: "write", run: createResource },
  RemoveResource: { kind: "write", run: removeResource },
  CreateVolume: { kind: "write", run: createVolume },
  GetVolume: { kind: "read", run: getVolume },
  UpdateVolume: { kind: "write", run: updateVolume },
  ListVolumes: { kind: "read", run: listVolumes },
  RemoveVolume: { kind: "write", run: removeVolume },
};

export const controlMethods: readonly ControlMethod[] = Object.keys(
  controlHandlers,
) as ControlMethod[];
