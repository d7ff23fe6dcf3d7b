import { hostname } from "node:os";
import type { GenericResource, NodeDescription } from "@swarmkit/proto/types";
import { admissionFeature } from "@swarmkit/spec/admission";
import { deploymentsFeature } from "@swarmkit/spec/deployments";
import { reportedLabels } from "@swarmkit/spec/labels";
import { repeatableActivationFeature } from "@swarmkit/spec/local-data";
import { withNodeAddresses } from "@swarmkit/spec/overlay";
import { isCdiName, leaderFeatures } from "@swarmkit/spec/policies";
import { withSwarmdVersion } from "@swarmkit/spec/swarmd-version";
import { logSearchFeature } from "../../core/log-search/sources.ts";
import { backupTreesFeature } from "../../core/model/backup-trees.ts";
import { standaloneLabel } from "../../core/model/engine-support.ts";
import { usageFeature } from "../../core/usage/usage.ts";
import { formatHostPort } from "../base/net/address.ts";
import { readHostSubnets } from "../base/net/host-subnets.ts";
import { listOwnAddresses } from "../base/net/own-address.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import { version } from "../base/version.ts";
import { type NodeIdentity, readIssuerOf } from "../identity/node-identity.ts";
import type { NodePlugins } from "../plugins/csi/node-plugins.ts";
import type { HostMonitor } from "../worker/agent/host-monitor.ts";
import type { Executor } from "../worker/executor/port.ts";
import { resolveAdvertised } from "./node-addresses.ts";

/** Caches the issuer: a node is described three times a minute, and finding the issuer is the most expensive part. */
const issuers = new WeakMap<NodeIdentity, ReturnType<typeof readIssuerOf>>();

/**
 * Builds the description that the node reports to managers from its executor, flags, certificate and storage plugins.
 */
export async function describeNode(
  executor: Executor,
  options: {
    readonly identity: NodeIdentity;
    readonly flags: SwarmdFlags;
    /** If absent, the node reports no storage plugins. */
    readonly storage?: NodePlugins;
    /** If absent, the node reports no pressure and no faults. */
    readonly host?: HostMonitor;
    readonly floatingIp?: string | undefined;
  },
): Promise<NodeDescription> {
  const { flags, host = executor, identity, storage } = options;
  const [description, csiInfo] = await Promise.all([host.describe(), storage?.describe()]);
  const issuer = issuers.get(identity) ?? readIssuerOf(identity);
  issuers.set(identity, issuer);
  const { resources } = description;
  const engine =
    description.engine &&
    withNodeAddresses(description.engine, {
      advertised: await resolveAdvertised(flags.advertiseRemoteApi),
      dataPath: flags.dataPathAddress,
      hostAddresses: listOwnAddresses(),
      hostSubnets: executor.networks === undefined ? [] : readHostSubnets(),
    });
  const labels = {
    ...engine?.labels,
    [standaloneLabel]: "true",
    [reportedLabels.features]: [
      ...leaderFeatures,
      usageFeature,
      logSearchFeature,
      admissionFeature,
      deploymentsFeature,
      backupTreesFeature,
      repeatableActivationFeature,
    ].join(","),
    ...(options.floatingIp && { [reportedLabels.floatingIp]: options.floatingIp }),
    ...(flags.listenUsers && { [reportedLabels.listenUsers]: formatHostPort(flags.listenUsers) }),
  };
  const { genericResources: given } = flags;
  return {
    ...withSwarmdVersion({ ...description, engine: engine && { ...engine, labels } }, version),
    hostname: flags.hostname ?? (description.hostname || hostname()),
    resources: resources && { ...resources, generic: mergeResources(resources.generic, given) },
    tlsInfo: {
      trustRoot: Buffer.from(identity.rootPem),
      certIssuerSubject: issuer.name,
      certIssuerPublicKey: issuer.publicKey,
    },
    fips: false,
    csiInfo: csiInfo ?? [],
  };
}

/** The flag replaces the resources that are configured in the engine, but not the CDI devices of other kinds. */
function mergeResources(
  found: readonly GenericResource[],
  given: readonly GenericResource[],
): readonly GenericResource[] {
  if (given.length === 0) return found;
  const kinds = given.map(
    (resource) => (resource.namedResourceSpec ?? resource.discreteResourceSpec)?.kind,
  );
  const devices = found.filter(
    ({ namedResourceSpec: named }) =>
      named && isCdiName(named.value) && !kinds.includes(named.kind),
  );
  return [...given, ...devices];
}
