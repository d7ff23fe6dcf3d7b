import { expect, test } from "vitest";
import { aCarriedNetwork, aMapOf, aNodePlace } from "../../testing/endpoint-world.ts";
import { ipsecLines, ipsecRules, planIpsec, readStates } from "./ipsec.ts";

// The port is for nodes of ours: what went by it to Docker's would not be encrypted.
const encrypted = aCarriedNetwork({ options: { encrypted: "", "data-path-port": "4790" } });
const own = aNodePlace("n1", "10.0.1.2/24", "192.0.2.1");
const engine = { ...aNodePlace("d1", "10.0.1.3/24", "192.0.2.2"), byGossip: true };
const other = aNodePlace("n2", "10.0.1.4/24", "192.0.2.3");
const plan = { host: "192.0.2.1", others: ["192.0.2.2"], port: 4789, vxlanIds: [4097] };
const keys = [1, 2, 3].map((time) => ({
  subsystem: "networking:ipsec",
  algorithm: "AES_128_GCM" as const,
  key: new Uint8Array(16).fill(time),
  lamportTime: String(time),
}));

test("IPsec is used only with Docker nodes on encrypted networks", () => {
  const networks = [encrypted];
  expect(planIpsec(aMapOf({ networks, endpoints: [own, engine, other] }), "n1")).toMatchObject({
    host: "192.0.2.1",
    others: ["192.0.2.2"],
    port: 4789,
  });
  expect(planIpsec(aMapOf({ networks, endpoints: [own, other] }), "n1")).toBeUndefined();
  const plain = aMapOf({ networks: [aCarriedNetwork()], endpoints: [own, engine] });
  expect(planIpsec(plain, "n1")).toBeUndefined();
});

test("inbound traffic is decrypted with any key, and outbound uses the middle key", () => {
  const lines = ipsecLines(plan, keys);
  const states = [...lines.keys()].filter((line) => line.startsWith("state"));
  expect(states.filter((line) => line.includes("src 192.0.2.2"))).toHaveLength(3);
  const [out = "", ...more] = states.filter((line) => line.includes("src 192.0.2.1"));
  expect(more).toEqual([]);
  expect(lines.get(out)).toContain(` 0x${"02".repeat(16)}`);
  const [policy = ""] = [...lines.keys()].filter((line) => line.startsWith("policy"));
  expect(lines.get(policy)).toContain(/spi 0x[0-9a-f]{8}/.exec(out)?.[0]);
});

test("the kernel's IPsec state is parsed into the form in which it was written", () => {
  const [line = ""] = ipsecLines(plan, keys).keys();
  const [, from, to, spi] = /src (\S+) dst (\S+) proto esp spi (\S+)/.exec(line) ?? [];
  const shown = `src ${from} dst ${to}\n\tproto esp spi ${spi} reqid 13681891 mode transport\n`;
  const foreign = shown.replace("13681891", "1");
  expect(readStates(`${shown}\treplay-window 0 \n${foreign}`)).toEqual([line]);
});

test("no traffic of an encrypted network passes unencrypted", () => {
  expect(ipsecRules(plan)).toMatch(/@th,96,24 \{ 4097 \} rt ipsec missing drop/);
});
