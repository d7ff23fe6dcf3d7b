import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parsePublish, type WantedPort } from "./publish.ts";

/** `published:target/protocol mode` of each. */
function read(text: string): readonly string[] | string {
  const parsed = parsePublish(text);
  if (!parsed.ok) return `${parsed.why}; ${parsed.remedy}`;
  return parsed.value.map(describePort);
}

function describePort(port: WantedPort): string {
  const { publishedPort, targetPort, protocol, publishMode = "" } = port;
  return `${publishedPort}:${targetPort}/${protocol} ${publishMode}`.trim();
}

test.each([
  ["80", ["0:80/TCP"]],
  ["8080:80", ["8080:80/TCP"]],
  [" 8080:80/UDP\r", ["8080:80/UDP"]],
  [":80", ["0:80/TCP"]],
  ["8000-8001:80-81", ["8000:80/TCP", "8001:81/TCP"]],
  ["8000-8001:80", ["8000:80/TCP", "8001:80/TCP"]],
  ["80-81", ["0:80/TCP", "0:81/TCP"]],
  ["published=8080,target=80,protocol=udp,mode=host", ["8080:80/UDP HOST"]],
  ["127.0.0.1:8080:80/udp", ["8080:80/UDP HOST"]],
  ["[::1]::80", ["0:80/TCP HOST"]],
  ["Target=80, Mode=Ingress", ["0:80/TCP INGRESS"]],
])("%j", (text, ports) => {
  expect(read(text)).toEqual(ports);
});

test.each([
  ["", /target port is missing or invalid/],
  ["web:80", /"web" is not a port/],
  ["80:web", /target port is missing or invalid/],
  ["8080:0", /target port is missing or invalid/],
  ["65536", /target port is missing or invalid/],
  ["80/icmp", /unknown protocol/],
  ["10.0.0.1:8080:80", /includes an IP address/],
  ["[fd00::1]:8080:80", /includes an IP address/],
  ["8000-8002:80-81", /different lengths/],
  ["8080:80,8081:81", /repeat the flag/],
  ["published=8080", /no target/],
  ["target=80,mode=mesh", /"mode=mesh" is not a valid field/],
  ["target=80=81", /more than one equals sign/],
])("%j is refused", (text, why) => {
  expect(read(text)).toMatch(why);
});

test("the parser never throws, and every parsed port is in range", async () => {
  const text = fc.string({ unit: fc.constantFrom(..."0189:-/=,tcpudargeholis ") });
  await fc.assert(
    fc.property(text, (given) => {
      const parsed = parsePublish(given);
      if (!parsed.ok) return;
      for (const { targetPort, publishedPort } of parsed.value) {
        expect(targetPort > 0 && targetPort < 65_536 && publishedPort < 65_536).toBe(true);
      }
    }),
    { seed: 7 },
  );
});
