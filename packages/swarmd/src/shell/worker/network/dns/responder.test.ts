import { decode, encode } from "dns-packet";
import { expect, test } from "vitest";
import { Names } from "../../../../core/network/names.ts";
import {
  aCarriedNetwork,
  aCarriedService,
  aMapOf,
  aTaskPlace,
} from "../../../../testing/endpoint-world.ts";
import { Responder } from "./responder.ts";

// A standalone container has one attachment task for each of its networks.
const [back, front] = ["10.0.1.4", "10.0.2.4"];
const names = new Names(
  aMapOf({
    networks: [aCarriedNetwork(), aCarriedNetwork({ id: "x2", name: "front" })],
    endpoints: [
      aTaskPlace({ taskId: "a1", serviceId: "", address: `${back}/24` }),
      aTaskPlace({ taskId: "a2", serviceId: "", networkId: "x2", address: `${front}/24` }),
    ],
    services: [aCarriedService({ places: [{ networkId: "x2", virtualAddress: "10.0.2.9/24" }] })],
  }),
);

async function resolve(name, addresses) {
  const responder = new Responder({
    names: () => names,
    containers: { find: () => ({ endpoints: addresses.map((address) => ({ address })) }) },
    engines: { isEcho: () => false, ask: () => Promise.resolve(undefined) },
    profileOf: () => undefined,
  });
  const query = encode({ type: "query", id: 7, questions: [{ type: "A", name }] });
  const response = decode(await responder.respond(query, { address: back, transport: "udp" }));
  return { code: response.rcode, addresses: response.answers.map(({ data }) => data) };
}

test("a container resolves the names of all of its networks through any one of them", async () => {
  expect(await resolve("web", [back, front])).toEqual({ code: "NOERROR", addresses: ["10.0.2.9"] });
});

test("a name of another network is forwarded, and gets SERVFAIL if no resolver responds", async () => {
  expect(await resolve("web", [back])).toEqual({ code: "SERVFAIL", addresses: [] });
});
