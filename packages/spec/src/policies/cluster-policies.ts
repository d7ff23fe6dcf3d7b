// The policies of the swarm as a whole.

import { accept, refuse } from "../parse/parsed.ts";
import { formatIpv4, parseIpv4 } from "../subnet.ts";
import { addressPoolPolicy, subnetSizePolicy } from "./address-pool-policies.ts";
import { defaultsPolicy } from "./defaults.ts";
import { checkImagesPolicy } from "./image-policies.ts";
import { logPolicies } from "./log-policies.ts";
import { defaultStrategyPolicy } from "./placement-policies.ts";
import { definePolicy, type Policy, type PolicyType } from "./policy.ts";
import { publicKeysType } from "./public-keys-type.ts";
import { defaultRestartMaxDelayPolicy } from "./release-policies.ts";
import { booleanType, countType, durationOrNever, durationType } from "./types.ts";

const minuteMs = 60_000;

/** Milliseconds. The label holds whole seconds, which is the only form that earlier releases read. */
const secondsType: PolicyType<number> = {
  placeholder: "duration",
  parse: (text) =>
    /^\d{1,10}$/.test(text)
      ? accept(Number(text) * 1000)
      : refuse("it is not a number of seconds", "use a whole number"),
  format: (spanMs) => String(Math.floor(spanMs / 1000)),
  forPeople: durationType,
};

const directoryType: PolicyType<string> = {
  placeholder: "path",
  parse: (text) =>
    text === "" || /^\/[^\p{Cc}]*$/u.test(text)
      ? accept(text)
      : refuse("it is not an absolute path", "use a path that starts with /"),
  format: String,
};

export const expiryGracePolicy: Policy<number> = definePolicy({
  name: "certificate-expiry-grace",
  flag: "certExpiryGrace",
  otherFlags: ["certexpiryGrace"],
  title: "Renewed After Expiry Up To",
  summary: "how long after expiry a node that was offline can still renew its certificate",
  type: secondsType,
  // Covers a machine that was offline for a little over three months.
  default: 30 * 24 * 60 * minuteMs,
});

export const removeDownNodesPolicy: Policy<number> = definePolicy({
  name: "remove-down-nodes-after",
  title: "Remove Down Nodes After",
  summary: "remove a worker that has been down for this long (at least 1m; default never)",
  type: durationOrNever(minuteMs),
  default: Number.POSITIVE_INFINITY,
});

export const backupIntervalPolicy: Policy<number> = definePolicy({
  name: "backup-interval",
  title: "Backup Interval",
  summary:
    "save a snapshot of the swarm's state on the leader this often (at least 1m; default never)",
  type: durationOrNever(minuteMs),
  default: Number.POSITIVE_INFINITY,
});

export const backupKeepPolicy: Policy<number> = definePolicy({
  name: "backup-keep",
  title: "Backups Kept",
  summary: "number of scheduled snapshots to keep (default 7)",
  type: countType(1000),
  default: 7,
});

export const backupDirectoryPolicy: Policy<string> = definePolicy({
  name: "backup-dir",
  title: "Backup Directory",
  summary: "directory for scheduled snapshots (default: backups in the state directory)",
  type: directoryType,
  default: "",
});

export const mixedManagersPolicy: Policy<boolean> = definePolicy({
  name: "allow-mixed-managers",
  title: "Allow Mixed Managers",
  summary: "accept policies that need every manager even if some managers would ignore them",
  type: booleanType,
  default: false,
  grantsAccess: true,
});

export const signatureKeysPolicy: Policy<readonly string[]> = definePolicy({
  name: "signature-keys",
  title: "Signature Keys",
  summary:
    "accept only images that cosign has signed with one of these public keys; '' accepts all",
  type: publicKeysType,
  default: [],
});

export const unsignedPushesPolicy: Policy<boolean> = definePolicy({
  name: "allow-unsigned-pushes",
  title: "Allow Unsigned Pushes",
  summary: "exempt the images that are pushed to the swarm from --signature-keys",
  type: booleanType,
  default: false,
  grantsAccess: true,
});

export const defaultStickyVolumesPolicy: Policy<boolean> = definePolicy({
  name: "sticky-volumes",
  title: "Sticky Volumes",
  summary: "apply --sticky-volumes to the services with local volumes that do not set it",
  type: booleanType,
  default: false,
  // An explicit `false` is the user's choice, whereas a missing label means that nobody has chosen yet.
  overridesSwarm: true,
  leaderFeature: "volume-index",
});

export const encryptNetworksPolicy: Policy<boolean> = definePolicy({
  name: "encrypt-networks",
  title: "Encrypt Networks",
  summary: "encrypt every overlay network, including ingress and the gateway's",
  type: booleanType,
  default: false,
  leaderFeature: "encrypt-networks",
});

export const keepImagesPolicy: Policy<boolean> = definePolicy({
  name: "keep-images",
  title: "Keep Images",
  summary: "stop nodes from removing unused images when their disk is 85% full",
  type: booleanType,
  default: false,
});

/** Whether the text is a unicast IPv4 address in canonical form, which is safe in a configuration file. */
export function isHostAddress(text: string): boolean {
  const isReserved = /^(0|127|169\.254|22[4-9]|2[3-5]\d)\./.test(text);
  return !isReserved && formatIpv4(parseIpv4(text) ?? 0) === text;
}

export const floatingIpPolicy: Policy<string> = definePolicy({
  name: "floating-ip",
  title: "Floating IP",
  summary: "keep this IPv4 address on one healthy node; 'none' releases it",
  type: {
    placeholder: "address",
    parse: (text) => {
      if (text === "" || text === "none") return accept("");
      const remedy = "use an unused address of the nodes' subnet, without a prefix length";
      return isHostAddress(text)
        ? accept(text)
        : refuse("it is not a unicast IPv4 address", remedy);
    },
    format: String,
  },
  default: "",
  leaderFeature: "floating-ip",
});

export const clusterPolicies: readonly Policy[] = [
  addressPoolPolicy,
  subnetSizePolicy,
  backupDirectoryPolicy,
  backupIntervalPolicy,
  backupKeepPolicy,
  checkImagesPolicy,
  defaultsPolicy,
  defaultStickyVolumesPolicy,
  defaultStrategyPolicy,
  encryptNetworksPolicy,
  expiryGracePolicy,
  floatingIpPolicy,
  keepImagesPolicy,
  ...logPolicies,
  mixedManagersPolicy,
  removeDownNodesPolicy,
  defaultRestartMaxDelayPolicy,
  signatureKeysPolicy,
  unsignedPushesPolicy,
];
