import { findDownProxies } from "@swarmkit/spec/admission";
import { gatewayPortsOf } from "@swarmkit/spec/gateway";
import { describeProblems } from "@swarmkit/spec/problems";
import { readSwarm } from "../../client/load-state.ts";
import {
  describeExplanations,
  describeOutdatedSettings,
  toCertificateTable,
} from "../../format/networks/gateway.ts";
import { formatTable } from "../../format/table.ts";
import { checkNotHidden } from "../../operations/caller-rights.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { describeDns } from "../../operations/gateway/dns-flags.ts";
import { hasIpv6 } from "../../operations/gateway/ipv6-network.ts";
import { describeIsolation } from "../../operations/gateway/isolation.ts";
import {
  describeOlderProxies,
  describeUnlimitedProxies,
} from "../../operations/gateway/older-proxies.ts";
import { describeSite } from "../../operations/gateway/site-flags.ts";
import { printFindings } from "../../operations/print-findings.ts";

export const gatewayStatus: AnyCommand = defineCommand<object>({
  summary: "Show the gateway's settings, nodes and certificates",
  flags: {},
  async run({ client, nowMs, report, tell, widthMax, write }) {
    const { acme, certificates, dns, routes, serviceId } = await client.call("GetGateway", {});
    const isDisabled = serviceId === "" && routes.length > 0;
    printFindings(
      { report },
      await readSwarm(client, (state) => findDownProxies(state, isDisabled)),
    );
    if (serviceId === "") return write("Gateway: disabled\n");
    await checkNotHidden(client, "the gateway's status", ["deployer"]);
    const { service } = await client.call("GetService", { serviceId });
    const filters = { serviceIds: [serviceId], desiredStates: ["RUNNING" as const] };
    const { tasks } = await client.call("ListTasks", { filters });
    const running = tasks.filter(({ status }) => status.state === "RUNNING").length;
    const { http, https } = gatewayPortsOf(service?.spec.endpoint);
    const isComplete = running > 0 && running === tasks.length;
    const lines = [
      "Gateway: enabled",
      `Image:   ${service?.spec.task.container?.image}`,
      `Ports:   ${http} (HTTP), ${https} (HTTPS)`,
      `Nodes:   ${running}/${tasks.length}${isComplete ? "" : " (see swarmctl service ps swarmkit-gateway)"}`,
      `ACME:    ${acme?.directoryUrl ? `${acme.directoryUrl} (${acme.email})` : "none"}`,
      ...describeDns(dns),
      `Routes:  ${routes.length}`,
      `Network: ${await describeIsolation({ client }, service)}`,
      ...(service ? describeSite(service.spec, await hasIpv6(client, service.spec)) : []),
    ];
    write(`${lines.join("\n")}\n`);
    const unlimited = service && (await describeUnlimitedProxies(client, service));
    if (unlimited !== undefined) tell(`Warning: ${unlimited}\n`);
    const warnings = [await describeOlderProxies(client), describeOutdatedSettings(service)];
    for (const warning of warnings.filter(Boolean)) write(`\nWarning: ${warning}\n`);
    if (certificates.length > 0) {
      write(`\n${formatTable(toCertificateTable(certificates, nowMs), widthMax)}`);
    }
    for (const problem of describeProblems(certificates, nowMs)) write(`\n${problem}\n`);
    for (const note of describeExplanations(certificates)) write(`\n${note}\n`);
  },
});
