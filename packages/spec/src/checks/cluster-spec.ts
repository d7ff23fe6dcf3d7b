import type { ClusterSpec } from "@swarmkit/proto/types";
import { fromDuration } from "../duration.ts";
import { expiryGraceLabel, parseExpiryGrace } from "../expiry-grace.ts";
import { isValidDuration } from "./durations.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Certificates must stay valid for longer than the renewal backoff. */
const certificateExpiryMsMin = 3_600_000;

/** Validates a cluster spec with SwarmKit's rules, in SwarmKit's order. */
export function checkClusterSpec(spec: ClusterSpec): SpecRefusal | undefined {
  return (
    checkCertificateExpiry(spec) ??
    checkAcceptancePolicy(spec) ??
    checkHeartbeatPeriod(spec) ??
    checkClusterName(spec) ??
    checkExpiryGrace(spec)
  );
}

function checkExpiryGrace(spec: ClusterSpec): SpecRefusal | undefined {
  if (parseExpiryGrace(spec) !== undefined) return undefined;
  return refuse(`${expiryGraceLabel} must be an integer number of seconds`);
}

function checkCertificateExpiry({ caConfig }: ClusterSpec): SpecRefusal | undefined {
  const { nodeCertExpiry } = caConfig;
  if (nodeCertExpiry === undefined) return undefined;
  if (!isValidDuration(nodeCertExpiry)) return refuse("invalid argument");
  if (fromDuration(nodeCertExpiry) >= certificateExpiryMsMin) return undefined;
  return refuse("minimum certificate expiry time is: 1h0m0s");
}

function checkAcceptancePolicy({ acceptancePolicy }: ClusterSpec): SpecRefusal | undefined {
  for (const { autoaccept, role, secret } of acceptancePolicy.policies) {
    if (autoaccept && role === "MANAGER") {
      return refuse(
        "managers cannot be auto-accepted: joining requires an operator's approval or a token",
      );
    }
    if (secret === undefined || secret.alg.toLowerCase() === "bcrypt") continue;
    return refuse(`hashing algorithm is not supported: ${secret.alg}`);
  }
  return undefined;
}

function checkHeartbeatPeriod({ dispatcher }: ClusterSpec): SpecRefusal | undefined {
  const { heartbeatPeriod } = dispatcher;
  if (heartbeatPeriod === undefined) return undefined;
  if (!isValidDuration(heartbeatPeriod)) return refuse("invalid argument");
  if (fromDuration(heartbeatPeriod) >= 0) return undefined;
  return refuse("heartbeat time period cannot be a negative duration");
}

function checkClusterName({ annotations }: ClusterSpec): SpecRefusal | undefined {
  if (annotations.name === "default") return undefined;
  return refuse("modification of cluster name is not allowed");
}
