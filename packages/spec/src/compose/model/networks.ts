// Network definitions, and the network attachments of services.
import { dictionary, type Pairs, pairs } from "../shape/dictionary.ts";
import { list, uniqueTexts } from "../shape/list.ts";
import { record } from "../shape/record.ts";
import { integer, text, truth } from "../shape/scalars.ts";
import { type Shape, unused } from "../shape/shape.ts";
import { type External, external, finishExternal } from "./external.ts";

export interface ComposeNetwork {
  /** The name in the swarm. */
  readonly name?: string;
  readonly driver?: string;
  readonly driver_opts?: Pairs;
  readonly ipam?: ComposeIpam;
  readonly external?: External;
  readonly internal?: boolean;
  readonly attachable?: boolean;
  readonly labels?: Pairs;
  readonly enable_ipv4?: boolean;
  readonly enable_ipv6?: boolean;
}

export interface ComposeIpam {
  readonly driver?: string;
  readonly config?: readonly ComposePool[];
  readonly options?: Pairs;
}

export interface ComposePool {
  readonly subnet?: string;
  readonly gateway?: string;
  readonly ip_range?: string;
  readonly aux_addresses?: Pairs;
}

const pool: Shape<ComposePool> = record<ComposePool>({
  subnet: text,
  gateway: text,
  ip_range: text,
  aux_addresses: pairs,
});

export const network: Shape<ComposeNetwork> = record<ComposeNetwork>(
  {
    name: text,
    driver: text,
    driver_opts: pairs,
    ipam: record<ComposeIpam>({
      driver: text,
      config: list(pool, { keyOf: ({ subnet = "" }) => subnet, mergesEqual: true }),
      options: pairs,
    }),
    external,
    internal: truth,
    attachable: truth,
    labels: pairs,
    enable_ipv4: truth,
    enable_ipv6: truth,
  },
  { finish: finishExternal },
);

/** A service's settings for one network. */
export interface ComposeAttachment {
  readonly aliases?: readonly string[];
  readonly driver_opts?: Pairs;
  readonly gw_priority?: number;
  readonly interface_name?: string;
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
  readonly link_local_ips?: readonly string[];
  readonly mac_address?: string;
  readonly priority?: number;
}

const attachment: Shape<ComposeAttachment> = record<ComposeAttachment>({
  aliases: uniqueTexts,
  driver_opts: pairs,
  gw_priority: integer,
  interface_name: text,
  ipv4_address: text,
  ipv6_address: text,
  link_local_ips: uniqueTexts,
  mac_address: text,
  priority: unused(integer, "networks are attached in the order of their names"),
});

/** Null means an attachment with default settings. */
export type Attachments = ReadonlyMap<string, ComposeAttachment | null>;

export const attachments: Shape<Attachments> = dictionary<ComposeAttachment | null>(
  attachment as Shape<ComposeAttachment | null>,
  { nothing: null, listed: null },
);
