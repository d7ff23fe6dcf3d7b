import type { PortConfig, ServiceSpec } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { isSamePort, loopbackPortsPolicy, readPolicy } from "@swarmkit/spec/policies";

/** Consecutive published ports that map to one target port or to consecutive ones. */
interface Span {
  readonly first: PortConfig;
  readonly last: PortConfig;
}

/** Formats published ports as Docker does: `*:80->8080/tcp, *:90-92->90-92/tcp`. */
export function formatPorts(ports: readonly PortConfig[]): string {
  const sorted = ports
    .filter(({ publishedPort }) => publishedPort !== 0)
    .sort(
      (left, right) =>
        compareText(left.protocol, right.protocol) || left.publishedPort - right.publishedPort,
    );
  const spans: Span[] = [];
  for (const port of sorted) {
    const span = spans.at(-1);
    if (span !== undefined && continues(span, port)) {
      spans[spans.length - 1] = { first: span.first, last: port };
    } else spans.push({ first: port, last: port });
  }
  return spans.map(formatSpan).join(", ");
}

/** The policy has no published port where the node chooses one. */
export function isLoopbackPort(spec: Pick<ServiceSpec, "annotations">, port: PortConfig): boolean {
  return readPolicy(loopbackPortsPolicy, spec).some(
    (it) => isSamePort(it, port) || isSamePort(it, { ...port, publishedPort: 0 }),
  );
}

function continues({ first, last }: Span, next: PortConfig): boolean {
  const step = next.targetPort - last.targetPort;
  const isBegun = first !== last;
  return (
    next.protocol === last.protocol &&
    next.publishedPort === last.publishedPort + 1 &&
    (step === 0 || step === 1) &&
    (!isBegun || (step === 1) === (first.targetPort !== last.targetPort))
  );
}

function formatSpan({ first, last }: Span): string {
  const published = formatRange(first.publishedPort, last.publishedPort);
  const target = formatRange(first.targetPort, last.targetPort);
  return `*:${published}->${target}/${first.protocol.toLowerCase()}`;
}

function formatRange(first: number, last: number): string {
  return first === last ? String(first) : `${first}-${last}`;
}
