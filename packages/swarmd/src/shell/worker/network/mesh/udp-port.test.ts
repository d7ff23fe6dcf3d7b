import { createSocket } from "node:dgram";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { UdpPort } from "./udp-port.ts";
import { UdpRelay } from "./udp-relay.ts";

test("a port is bound on all addresses, or not at all if any of them is in use", async () => {
  const other = createSocket("udp6").bind(0, "::1");
  await once(other, "listening");
  const { port } = other.address();
  const relay = new UdpRelay(new ManualClock());
  const open = (): Promise<UdpPort> => UdpPort.open(port, ["::1"], relay);
  await expect(open()).rejects.toMatchObject({ code: "EADDRINUSE" });
  other.close();
  await once(other, "close");
  const taken = await open();
  onTestFinished(() => taken.close());
  for (const type of ["udp4", "udp6"] as const) {
    const late = createSocket(type).bind(port);
    const [error] = await once(late, "error");
    expect(error).toMatchObject({ code: "EADDRINUSE" });
    late.close();
  }
});
