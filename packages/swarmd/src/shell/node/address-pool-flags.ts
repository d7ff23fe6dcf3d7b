// The flags that set a new swarm's address pools, as those of `docker swarm init` do.
import {
  type AddressPools,
  addressPoolPolicy,
  addressPoolsOf,
  findPoolFault,
  subnetSizePolicy,
} from "@swarmkit/spec/overlay";
import type { Policy } from "@swarmkit/spec/policies";
import type { Command } from "commander";
import { invalid } from "./flag-sources.ts";

export interface RawAddressPoolFlags {
  readonly defaultAddrPool: readonly string[];
  readonly defaultAddrPoolMaskLength: string;
}

export function defineAddressPoolFlags(command: Command): void {
  command
    .option(
      "--default-addr-pool <range>",
      "initialize a swarm whose networks get their subnets from this range (repeatable)",
      (text: string, before: readonly string[]) => [...before, text],
      [],
    )
    .option(
      "--default-addr-pool-mask-length <bits>",
      `prefix length of those subnets; ${addressPoolsOf(undefined).subnetSize} unless set`,
      "",
    );
}

export function readAddressPoolFlags(raw: RawAddressPoolFlags): AddressPools {
  const pools = {
    defaultAddressPool: parse(addressPoolPolicy, raw.defaultAddrPool.join(",")),
    subnetSize: parse(subnetSizePolicy, raw.defaultAddrPoolMaskLength),
  };
  const fault = findPoolFault(addressPoolsOf(pools));
  if (fault !== undefined) throw invalid(`${fault.why}; ${fault.remedy}`);
  return pools;
}

function parse<T>(policy: Policy<T>, text: string): T {
  const parsed = policy.type.parse(text);
  if (parsed.ok) return parsed.value;
  throw invalid(`--${policy.name} "${text}" is invalid: ${parsed.why}; ${parsed.remedy}`);
}
