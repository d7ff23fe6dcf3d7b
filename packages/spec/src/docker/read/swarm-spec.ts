import type { ClusterSpec, DeepPartial, ExternalCA } from "@swarmkit/proto/types";
import { type Parsed, parsed } from "../../template/parsed.ts";
import { toSwarmSpec } from "../swarm.ts";
import { annotationFields, toAnnotations } from "./common.ts";
import type { JsonValue } from "./json-value.ts";
import { readNewSpec, readSpec, type SpecForm, type SpecRequest } from "./read-spec.ts";
import { convert, countZero, group, refuse, type Shape } from "./shape.ts";
import {
  count32,
  duration,
  flag,
  int64,
  list,
  text,
  textBytes,
  textMap,
  uint64,
  withIntegers,
  wordOf,
} from "./values.ts";

const externalFields = group("swarm.ExternalCA", {
  Protocol: wordOf(
    { cfssl: "CFSSL" },
    {
      goType: "swarm.ExternalCAProtocol",
      anyCase: true,
      refusal: (word) => `invalid protocol: ${JSON.stringify(word)}`,
    },
  ),
  URL: text,
  Options: textMap,
  CACert: textBytes,
});

const externalCa: Shape<DeepPartial<ExternalCA>> = convert(externalFields, (given, place) => {
  if (given.Protocol === undefined) refuse(place, 'invalid protocol: ""');
  return {
    protocol: given.Protocol,
    url: given.URL,
    options: given.Options,
    caCert: given.CACert,
  };
});

const swarmFields = group("swarm.Spec", {
  ...annotationFields,
  Orchestration: group("swarm.OrchestrationConfig", {
    TaskHistoryRetentionLimit: countZero(int64),
  }),
  Raft: group("swarm.RaftConfig", {
    SnapshotInterval: uint64,
    KeepOldSnapshots: countZero(uint64),
    LogEntriesForSlowFollowers: uint64,
    ElectionTick: count32,
    HeartbeatTick: count32,
  }),
  Dispatcher: group("swarm.DispatcherConfig", { HeartbeatPeriod: duration }),
  CAConfig: group("swarm.CAConfig", {
    NodeCertExpiry: duration,
    ExternalCAs: list(externalCa, "[]*swarm.ExternalCA"),
    SigningCACert: textBytes,
    SigningCAKey: textBytes,
    ForceRotate: uint64,
  }),
  EncryptionConfig: group("swarm.EncryptionConfig", { AutoLockManagers: flag }),
});

const swarmSpec: Shape<DeepPartial<ClusterSpec>> = convert(swarmFields, (given, place) => {
  const { Name: name = "default", Raft: raft = {}, CAConfig: authority = {} } = given;
  if (name !== "default") refuse(place, 'swarm spec must be named "default"', name);
  return {
    annotations: toAnnotations({ ...given, Name: name }),
    orchestration: withIntegers({
      taskHistoryRetentionLimit: given.Orchestration?.TaskHistoryRetentionLimit,
    }),
    raft: {
      ...withIntegers({
        snapshotInterval: raft.SnapshotInterval,
        keepOldSnapshots: raft.KeepOldSnapshots,
        logEntriesForSlowFollowers: raft.LogEntriesForSlowFollowers,
      }),
      electionTick: raft.ElectionTick,
      heartbeatTick: raft.HeartbeatTick,
    },
    dispatcher: { heartbeatPeriod: given.Dispatcher?.HeartbeatPeriod },
    caConfig: {
      nodeCertExpiry: authority.NodeCertExpiry,
      externalCas: authority.ExternalCAs,
      signingCaCert: authority.SigningCACert,
      signingCaKey: authority.SigningCAKey,
      ...withIntegers({ forceRotate: authority.ForceRotate }),
    },
    encryptionConfig: { autoLockManagers: given.EncryptionConfig?.AutoLockManagers },
  };
});

const nothing = new Uint8Array();

const form: SpecForm<ClusterSpec> = {
  shape: swarmSpec,
  write: toSwarmSpec,
  // The client requests a new root CA, so discard any signing certificate and key supplied earlier.
  adjust: (stored, { caConfig: posted }, { caConfig: shown }) =>
    posted?.forceRotate === shown?.forceRotate && posted?.signingCaCert === undefined
      ? stored
      : {
          ...stored,
          caConfig: { ...stored.caConfig, signingCaCert: nothing, signingCaKey: nothing },
        },
};

/** Reads the body of `swarm/update`, which is the complete spec: omitted fields are unset. */
export function readSwarmSpec(
  json: JsonValue,
  request: SpecRequest<ClusterSpec>,
): Parsed<DeepPartial<ClusterSpec>> {
  return readSpec(form, json, request);
}

/** Reads `Spec` in the body of `swarm/init`. Omitted and zero fields take their defaults. */
export function readNewSwarmSpec(
  json: JsonValue,
  { apiVersion, defaults }: { readonly apiVersion: number; readonly defaults: ClusterSpec },
): Parsed<DeepPartial<ClusterSpec>> {
  const given = readNewSpec(swarmSpec, json, apiVersion);
  if (!given.ok) return given;
  const { annotations, orchestration, raft, dispatcher, caConfig, encryptionConfig } = given.value;
  return parsed({
    ...defaults,
    annotations: override(defaults.annotations, annotations),
    orchestration: override(defaults.orchestration, orchestration),
    raft: override(defaults.raft, raft),
    dispatcher: override(defaults.dispatcher, dispatcher),
    caConfig: override(defaults.caConfig, caConfig),
    encryptionConfig: override(defaults.encryptionConfig, encryptionConfig),
  });
}

function override<Part extends object>(
  defaults: Part,
  given: DeepPartial<Part> | undefined,
): DeepPartial<Part> {
  const fields = Object.entries(given ?? {}).filter(([, value]) => value !== undefined);
  return { ...defaults, ...Object.fromEntries(fields) } as DeepPartial<Part>;
}
