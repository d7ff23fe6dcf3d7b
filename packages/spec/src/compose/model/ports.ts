// Published ports: `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`, or a mapping.
import { parseAddress } from "../../ip-address.ts";
import {
  accept,
  type Parsed,
  type PortRange,
  parsePortRange,
  portMax,
  refuse,
} from "../../parse/index.ts";
import { listOf } from "../shape/list.ts";
import { record } from "../shape/record.ts";
import { choice, text } from "../shape/scalars.ts";
import { type Reading, type Shape, scalar, take, unused } from "../shape/shape.ts";
import type { Tree } from "../source/tree.ts";

export interface ComposePort {
  readonly name?: string;
  readonly mode?: "ingress" | "host";
  readonly host_ip?: string;
  readonly target: number;
  /** A port, or a range from which any free port may be used. If unset, a free port is assigned. */
  readonly published?: string;
  readonly protocol?: Protocol;
  readonly app_protocol?: string;
}

type Protocol = "tcp" | "udp" | "sctp";

const protocols: readonly Protocol[] = ["tcp", "udp", "sctp"];
const example = "use [PUBLISHED:]TARGET[/PROTOCOL], for example 8080:80";

const target: Shape<number> = scalar((written) => {
  const range = parsePortRange(written);
  return range === undefined || range.first === 0 || range.first !== range.last
    ? refuse(`"${written}" is not a valid port`, `use a number from 1 to ${portMax}`)
    : accept(range.first);
});

const published: Shape<string> = scalar((written) => {
  const range = parsePortRange(written);
  return range === undefined
    ? refuse(`"${written}" is not a valid port`, `use a number from 0 to ${portMax}, or a range`)
    : accept(formatRange(range));
});

const address: Shape<string> = scalar((written) => {
  const bare = written.replace(/^\[(.*)\]$/, "$1");
  return parseAddress(bare) === undefined
    ? refuse(`"${written}" is not a valid IP address`, "use an address such as 10.0.0.5")
    : accept(bare);
});

const longPort: Shape<ComposePort> = record<ComposePort>(
  {
    name: text,
    mode: choice("ingress", "host"),
    host_ip: address,
    target,
    published,
    protocol: choice(...protocols),
    app_protocol: unused(text, "it only describes the port"),
  },
  {
    required: ["target"],
    finish: (port) => ({ ...port, mode: port.mode ?? "ingress", protocol: port.protocol ?? "tcp" }),
  },
);

export const ports: Shape<readonly ComposePort[]> = {
  ...listOf(readPorts, {
    keyOf: ({ host_ip = "0.0.0.0", published: open = "", target: inside, protocol }) =>
      `${host_ip} ${open} ${inside} ${protocol}`,
  }),
  fields: longPort.fields,
};

function readPorts(tree: Tree, reading: Reading): readonly ComposePort[] | undefined {
  if (tree.kind === "text") return take(tree, reading, parseShort(tree.text));
  const port = longPort.read(tree, reading);
  return port === undefined ? undefined : [port];
}

function parseShort(given: string): Parsed<readonly ComposePort[]> {
  const [, body = "", word = "tcp"] = /^([^/]*)(?:\/(.*))?$/s.exec(given) ?? [];
  const protocol = protocols.find((known) => known === word.toLowerCase());
  if (protocol === undefined)
    return refuse(`"${word}" is not a valid protocol`, "use tcp, udp or sctp");
  const [, before, inside = ""] = /^(?:(.*):)?([^:]*)$/s.exec(body) ?? [];
  const [, host, open = ""] = /^(?:(.*):)?([^:]*)$/s.exec(before ?? "") ?? [];
  const targets = parsePortRange(inside);
  if (targets === undefined || targets.first === 0) {
    return refuse(`"${inside}" is not a valid container port`, example);
  }
  const opened = open === "" ? undefined : parsePortRange(open);
  if (open !== "" && opened === undefined)
    return refuse(`"${open}" is not a valid published port`, example);
  const hostIp = (host ?? "").replace(/^\[(.*)\]$/, "$1");
  if (hostIp !== "" && parseAddress(hostIp) === undefined) {
    return refuse(`"${hostIp}" is not a valid IP address`, example);
  }
  return pair(targets, opened, { ...(hostIp === "" ? {} : { host_ip: hostIp }), protocol });
}

function formatRange({ first, last }: PortRange): string {
  return first === last ? String(first) : `${first}-${last}`;
}

/** With a single target, a range means any free port in it. Two ranges are paired port by port. */
function pair(
  targets: PortRange,
  opened: PortRange | undefined,
  { protocol, ...hostIp }: { readonly host_ip?: string; readonly protocol: Protocol },
): Parsed<readonly ComposePort[]> {
  const count = targets.last - targets.first + 1;
  const isAny = count === 1 && opened !== undefined;
  if (opened !== undefined && !isAny && opened.last - opened.first + 1 !== count) {
    return refuse("the two port ranges differ in length", "use ranges of the same length");
  }
  return accept(
    Array.from({ length: count }, (_, index) => ({
      mode: "ingress" as const,
      ...hostIp,
      target: targets.first + index,
      ...(opened === undefined
        ? {}
        : { published: isAny ? formatRange(opened) : String(opened.first + index) }),
      protocol,
    })),
  );
}
