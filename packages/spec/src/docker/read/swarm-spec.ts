import type { ClusterSpec, DeepPartial, ExternalCA } from "@swarmkit/proto/types";
import { toSwarmSpec } from "../swarm.ts";
import { annotationFields, toAnnotations } from "./common.ts";
import { isJsonObject, type JsonValue } from "./json-value.ts";
import { message, named } from "./message.ts";
import { type SpecReader, specReader, toJson } from "./read-spec.ts";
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
  wordOf,
} from "./values.ts";

const externalFields = message<DeepPartial<ExternalCA>>("swarm.ExternalCA", {
  protocol: wordOf(
    { cfssl: "CFSSL" },
    {
      goType: "swarm.ExternalCAProtocol",
      anyCase: true,
      refusal: (word) => `invalid protocol: ${JSON.stringify(word)}`,
    },
  ),
  url: named("URL", text),
  options: textMap,
  caCert: named("CACert", textBytes),
});

const externalCa = convert(externalFields, (given, place) => {
  if (given.protocol === undefined) refuse(place, 'invalid protocol: ""');
  return given;
});

type Parts = DeepPartial<ClusterSpec>;

const swarmFields = group("swarm.Spec", {
  ...annotationFields,
  Orchestration: message<Parts["orchestration"]>("swarm.OrchestrationConfig", {
    taskHistoryRetentionLimit: countZero(int64),
  }),
  Raft: message<Parts["raft"]>("swarm.RaftConfig", {
    snapshotInterval: uint64,
    keepOldSnapshots: countZero(uint64),
    logEntriesForSlowFollowers: uint64,
    electionTick: count32,
    heartbeatTick: count32,
  }),
  Dispatcher: message<Parts["dispatcher"]>("swarm.DispatcherConfig", { heartbeatPeriod: duration }),
  CAConfig: message<Parts["caConfig"]>("swarm.CAConfig", {
    nodeCertExpiry: duration,
    externalCas: named("ExternalCAs", list(externalCa, "[]*swarm.ExternalCA")),
    signingCaCert: named("SigningCACert", textBytes),
    signingCaKey: named("SigningCAKey", textBytes),
    forceRotate: uint64,
  }),
  EncryptionConfig: message<Parts["encryptionConfig"]>("swarm.EncryptionConfig", {
    autoLockManagers: flag,
  }),
});

const swarmSpec: Shape<DeepPartial<ClusterSpec>> = convert(swarmFields, (given, place) => {
  const { Name: name = "default" } = given;
  if (name !== "default") refuse(place, 'swarm spec must be named "default"', name);
  return {
    annotations: toAnnotations({ ...given, Name: name }),
    orchestration: given.Orchestration ?? {},
    raft: given.Raft ?? {},
    dispatcher: given.Dispatcher ?? {},
    caConfig: given.CAConfig ?? {},
    encryptionConfig: given.EncryptionConfig ?? {},
  };
});

const nothing = new Uint8Array();

/** Reads the body of `swarm/update`, which is the complete spec: omitted fields are unset. */
export const readSwarmSpec: SpecReader<ClusterSpec> = specReader({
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
});

/**
 * Like `readSwarmSpec`, but a body that lacks a section keeps the settings that it omits. Go clients send every section
 * and omit zero values, whereas Ansible and the Python SDK send only what their caller has given.
 */
export const readSwarmUpdate: SpecReader<ClusterSpec> = (json, request) => {
  const sections = entriesOf(request.stored && toJson(toSwarmSpec(request.stored)))
    .filter(([name]) => !Object.hasOwn(annotationFields, name))
    .map(([name, shown]) => {
      const [key = name, posted] =
        entriesOf(json).find(([it]) => it.toLowerCase() === name.toLowerCase()) ?? [];
      return { key, posted, shown };
    });
  if (!isJsonObject(json) || sections.every(({ posted }) => posted !== undefined))
    return readSwarmSpec(json, request);
  const filled = sections
    .filter(({ posted = {} }) => isJsonObject(posted))
    .map(({ key, posted, shown }) => [key, Object.fromEntries([shown, posted].flatMap(entriesOf))]);
  return readSwarmSpec({ ...json, ...Object.fromEntries(filled) }, request);
};

function entriesOf(json: JsonValue = null): readonly (readonly [string, JsonValue])[] {
  return isJsonObject(json) ? Object.entries(json).filter(([, value]) => value !== null) : [];
}
