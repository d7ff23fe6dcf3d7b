// Tests how service traffic copes with restarts of swarmd and with the hosts' own programs, interfaces and plugins, on two hosts
// with real kernel networking and engines. The suites share the hosts.
import { describe } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { dnsRestartsSuite } from "./networks/dns-restarts.ts";
import { apiSocket, networkPluginsSuite } from "./networks/network-plugins.ts";
import { nodeAddressesSuite } from "./networks/node-addresses.ts";
import { publishedPortsSuite } from "./networks/published-ports.ts";
import { useHosts } from "./networks/shared-hosts.ts";
import { udpFlowsSuite } from "./networks/udp-flows.ts";

const title = "host networking";
const isPossible = hasGoEngine("host-networking.test.ts") && hasNetworkLabFor(title);
const hasDig = isPossible && hasProgramsFor("DNS across restarts", ["dig"]);

describe.runIf(isPossible)(title, () => {
  useHosts("hn", ["one", "two"], { flags: ["--listen-docker-api", apiSocket] });

  describe("UDP flows", udpFlowsSuite);
  describe.runIf(hasDig)("DNS", dnsRestartsSuite);
  // This one lowers the manager's limit of open files, until the next one restarts the manager.
  describe("a published port", publishedPortsSuite);
  // This one blocks overlay traffic on the hosts' first interface.
  describe("hosts with a second interface", nodeAddressesSuite);
  // This one leaves its plugins and services behind, so it comes last.
  describe("network plugins", networkPluginsSuite);
});
