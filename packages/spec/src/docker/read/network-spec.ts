import type { DeepPartial, IPAMConfig, IPAMOptions, NetworkSpec } from "@swarmkit/proto/types";
import { ipv4Option } from "../../overlay/options.ts";
import type { Parsed } from "../../template/parsed.ts";
import type { JsonValue } from "./json-value.ts";
import { message, named } from "./message.ts";
import { readNewSpec } from "./read-spec.ts";
import { convert, countZero, group, refuse, type Shape, since } from "./shape.ts";
import { flag, list, text, textMap } from "./values.ts";

const pool = message<DeepPartial<IPAMConfig>>("network.IPAMConfig", {
  subnet: text,
  range: named("IPRange", text),
  gateway: text,
  reserved: named("AuxiliaryAddresses", textMap),
});

const ipamFields = group("network.IPAM", { Driver: text, Options: textMap, Config: list(pool) });

const ipam: Shape<DeepPartial<IPAMOptions>> = convert(ipamFields, (given) => ({
  driver: { name: given.Driver ?? "default", options: given.Options },
  configs: given.Config,
}));

const networkFields = group("network.CreateRequest", {
  Name: text,
  Driver: text,
  EnableIPv4: since(48, countZero(flag)),
  EnableIPv6: flag,
  IPAM: ipam,
  Internal: flag,
  Attachable: flag,
  Ingress: flag,
  ConfigOnly: flag,
  ConfigFrom: group("network.ConfigReference", { Network: text }),
  Options: textMap,
  Labels: textMap,
});

const networkSpec: Shape<DeepPartial<NetworkSpec>> = convert(networkFields, (given, place) => {
  if (given.ConfigOnly === true) {
    refuse(place, "config-only networks are local to one engine and cannot be created in a swarm");
  }
  const options =
    given.EnableIPv4 === false ? { ...given.Options, [ipv4Option]: "false" } : given.Options;
  return {
    annotations: { name: given.Name, labels: given.Labels },
    // Docker Engine defaults to bridge, which does not span hosts.
    driverConfig: { name: given.Driver ?? "overlay", options },
    ipv6Enabled: given.EnableIPv6,
    ipam: given.IPAM,
    internal: given.Internal,
    attachable: given.Attachable,
    ingress: given.Ingress,
    network: given.ConfigFrom?.Network,
  };
});

/** Reads the body of `networks/create`. Networks cannot be updated. */
export function readNetworkSpec(
  json: JsonValue,
  request: { readonly apiVersion: number },
): Parsed<DeepPartial<NetworkSpec>> {
  return readNewSpec(networkSpec, json, request.apiVersion);
}
