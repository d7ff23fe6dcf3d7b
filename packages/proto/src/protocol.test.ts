import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { enums, messages as texts } from "../gen/descriptor.ts";
import { services } from "../gen/services.ts";
import { bitMaskFields, decimalStringFields } from "./field-forms.ts";
import type { Method } from "./method.ts";

interface Facts {
  readonly messages: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly enums: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly services: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

type Table = Readonly<Record<string, Method>>;

/** The lines of every message. */
const messages: Readonly<Record<string, readonly string[]>> = Object.fromEntries(
  Object.entries(texts).map(([name, text]) => [name, text.split("\n")]),
);

const facts = readFacts("wire-facts.json");
/** The storage plug-ins' protocol, of which we have a part. */
const csiFacts: Omit<Facts, "services"> = readFacts("csi-facts.json");

/** What this project adds to the protocol. */
const EXTENSION = "swarmkit.extension.v1";

const ownEnums: readonly string[] = [
  "CertificateState",
  "DeploymentReportEvent",
  "EndpointState",
  "EngineRefusalReason",
  "LogGapKind",
  "PlannedAction",
  "PodMemberCompletion",
  "PodMemberKind",
  "ServiceDetail",
  "TaskDetail",
];

const PACKAGES: readonly string[] = ["docker.swarmkit.v1", "raftpb", "google.protobuf"];

test("the descriptor has every message and field of the protocol and no other", () => {
  expect(describeMessages(PACKAGES)).toEqual(facts.messages);
});

test("the descriptor has every enum and value of the protocol and no other", () => {
  const known = new Set([...Object.keys(csiFacts.enums).map(shorten), ...ownEnums]);
  const described = Object.entries(enums).filter(([name]) => !known.has(name));
  const wanted = Object.entries(facts.enums).map(([name, values]) => [shorten(name), values]);
  expect(Object.fromEntries(described)).toEqual(Object.fromEntries(wanted));
});

test("the descriptor's CSI messages match the specification", () => {
  const described = describeMessages(["csi.v1"]);
  expect(Object.keys(described).sort()).toEqual(Object.keys(csiFacts.messages).sort());
  expect(csiFacts.messages).toMatchObject(described);
  for (const [name, values] of Object.entries(csiFacts.enums)) {
    expect(values).toMatchObject(enums[shorten(name)] ?? expect.fail(`${name} is missing`));
  }
});

test("the service tables list every method with its messages, streams and allowed roles", () => {
  const described = Object.values<Table>(services)
    .map((methods) => [serviceOf(methods), describeMethods(methods)])
    .filter(([name]) => !`${name}`.startsWith(EXTENSION));
  expect(Object.fromEntries(described)).toEqual(facts.services);
});

test("an extension service has the package prefix, and is manager-only unless nodes use it", () => {
  const own = Object.entries<Table>(services).filter(([, methods]) =>
    serviceOf(methods).startsWith(EXTENSION),
  );
  expect(own.map(([name]) => name)).not.toEqual([]);
  for (const [name, methods] of own) {
    expect(serviceOf(methods)).toBe(`${EXTENSION}.${name}`);
    for (const { authorization, path } of Object.values(methods)) {
      const isDoor = name === "Admission";
      const nodes =
        /\.(ContainerNames|Drains|Endpoints|EngineExchanges|Fencing|GatewayNodes|Leftovers|VolumeCopies)\/|FetchBlob/.test(
          path,
        )
          ? ["swarm-worker"]
          : [];
      const roles = isDoor ? [] : [...nodes, "swarm-manager"];
      expect(authorization).toEqual({ roles, insecure: isDoor });
    }
  }
});

test("every decimal string and bit mask field is marked in the descriptor", () => {
  const marked = Object.values(messages).flatMap(([fullName = "", ...fields]) =>
    fields
      .filter((field) => /\b(decimal|bits)\b/.test(field))
      .map((field) => `${fullName}.${field.split(" ")[1]}`.replace("docker.swarmkit.v1.", "")),
  );
  const listed = [...Object.keys(decimalStringFields), ...Object.keys(bitMaskFields)];
  expect(marked.sort()).toEqual(listed.sort());
});

function readFacts(name: string): Facts {
  return JSON.parse(readFileSync(new URL(`../testdata/${name}`, import.meta.url), "utf8"));
}

/** The messages of these packages in the form of the facts. */
function describeMessages(packages: readonly string[]): Facts["messages"] {
  const described = Object.entries(messages)
    .filter(([, [fullName = ""]]) => packages.some((name) => fullName.startsWith(`${name}.`)))
    .map(([, [fullName = "", ...fields]]) => [
      fullName,
      Object.fromEntries(fields.map(describeField)),
    ]);
  return Object.fromEntries(described);
}

/** The words of a descriptor's line in the form of the facts. */
function describeField(line: string): [string, string] {
  const [number = "", name = "", type = "", ...traits] = line.split(" ");
  const isRepeated = traits.includes("repeated") || traits.includes("unpacked");
  const isMap = traits.includes("map");
  const words = [
    number,
    ...(isRepeated ? ["repeated"] : []),
    isMap ? `map<string,${lengthen(type)}>` : lengthen(type),
    ...traits.filter((trait) => !["repeated", "map", "decimal", "bits"].includes(trait)),
  ];
  return [name, words.join(" ")];
}

/** The full name of the service that these methods belong to. */
function serviceOf(methods: Table): string {
  return Object.values(methods)[0]?.path.split("/")[1] ?? "";
}

function describeMethods(methods: Table): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(methods).map(describeMethod));
}

function describeMethod([name, method]: [string, Method]): [string, unknown] {
  const request = `${method.clientStreaming ? "stream " : ""}${lengthen(method.request)}`;
  const response = `${method.serverStreaming ? "stream " : ""}${lengthen(method.response)}`;
  const described = {
    path: method.path,
    messages: `${request} > ${response}`,
    roles: method.authorization.roles,
    insecure: method.authorization.insecure,
  };
  return [name, method.isDeprecated ? { ...described, deprecated: true } : described];
}

/** A type's full name; scalars stay. */
function lengthen(type: string): string {
  const message = messages[type];
  if (message !== undefined) return message[0] ?? type;
  const fullNames = [...Object.keys(facts.enums), ...Object.keys(csiFacts.enums)];
  return fullNames.find((fullName) => shorten(fullName) === type) ?? type;
}

function shorten(fullName: string): string {
  const parts = fullName
    .replace(/^(docker\.swarmkit\.v1|google\.protobuf)\./, "")
    .replace(/^csi\.v1\./, "csi.")
    .split(".");
  return parts.map((part) => part.charAt(0).toUpperCase() + part.slice(1)).join("");
}
