// Host-mode ports that are published only on a loopback address, in the syntax of `docker run --publish`.
import type { PortConfig } from "@swarmkit/proto/types";
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import { portMax } from "../parse/port-range.ts";
import type { PolicyType } from "./policy.ts";
import { listType } from "./types.ts";

type Port = Pick<PortConfig, "protocol" | "publishedPort" | "targetPort">;

export interface LoopbackPort extends Port {
  readonly address: string;
}

const portPattern =
  /^(?:(?:([\d.]+)|\[(::1)\]):(?=\d*:))?(?:(\d{0,5}):)?(\d{1,5})(?:\/(tcp|udp|sctp))?$/i;

export function isLoopbackAddress(address: string): boolean {
  return address === "::1" || /^127(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}$/.test(address);
}

export function isSamePort(left: Port, right: Port): boolean {
  return (
    left.protocol === right.protocol &&
    left.targetPort === right.targetPort &&
    left.publishedPort === right.publishedPort
  );
}

function parsePort(text: string): Parsed<LoopbackPort> {
  const [, ipv4, ipv6, published = "", target = "", protocol = "tcp"] =
    portPattern.exec(text) ?? [];
  const [publishedPort, targetPort] = [Number(published), Number(target)];
  const address = ipv4 ?? ipv6 ?? "127.0.0.1";
  if (
    targetPort === 0 ||
    Math.max(targetPort, publishedPort) > portMax ||
    !isLoopbackAddress(address)
  ) {
    return refuse(
      `"${text}" is not a loopback port`,
      "use [127.0.0.1:]PUBLISHED:TARGET[/PROTOCOL]",
    );
  }
  return accept({
    address,
    publishedPort,
    targetPort,
    protocol: protocol.toUpperCase() as Port["protocol"],
  });
}

export function formatLoopbackPort({
  address,
  protocol,
  publishedPort,
  targetPort,
}: LoopbackPort): string {
  const host = address.includes(":") ? `[${address}]` : address;
  const suffix = protocol === "TCP" ? "" : `/${protocol.toLowerCase()}`;
  return `${host}:${publishedPort || ""}:${targetPort}${suffix}`;
}

export const loopbackPortsType: PolicyType<readonly LoopbackPort[]> = listType(
  "port",
  parsePort,
  formatLoopbackPort,
);
