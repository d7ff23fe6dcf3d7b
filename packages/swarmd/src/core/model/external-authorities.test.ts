import type { Cluster, DeepPartial, ExternalCA } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aCluster } from "../../testing/builders.ts";
import { signingUrlsOf } from "./external-authorities.ts";

const [old, next] = [aRoot("b2xk"), aRoot("bmV4dA==")];

function aRoot(content: string): Buffer {
  return Buffer.from(`-----BEGIN CERTIFICATE-----\n${content}\n-----END CERTIFICATE-----\n`);
}

function authority(url: string, caCert?: Buffer): DeepPartial<ExternalCA> {
  return { protocol: "CFSSL", url, ...(caCert && { caCert }) };
}

test.each<[string, DeepPartial<Cluster["rootCa"]>, readonly string[]]>([
  ["before a rotation", { caCert: old }, ["unnamed", "old"]],
  ["during it", { caCert: old, rootRotation: { caCert: next } }, ["next", "next too"]],
  ["after it", { caCert: next }, ["unnamed", "next", "next too"]],
])("%s only external CAs with the signing root are used", (_, rootCa, urls) => {
  const externalCas = [
    authority("unnamed"),
    authority("old", old),
    authority("next", next),
    authority("next too", next),
  ];
  const cluster = aCluster({ rootCa, spec: { caConfig: { externalCas } } });
  expect(signingUrlsOf(cluster)).toEqual(urls);
});
