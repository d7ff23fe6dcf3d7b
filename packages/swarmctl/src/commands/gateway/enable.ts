import type { AcmeSettings, ProxySettings, Service, ServiceSpec } from "@swarmkit/proto/types";
import { gatewayName, gatewayPortsOf } from "@swarmkit/spec/gateway";
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { usageError } from "../../base/errors.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../cli/flags/wait-flags.ts";
import { findChange } from "../../cli/service-settings/table.ts";
import { nameSome } from "../../format/names.ts";
import { submit } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import {
  chooseDns,
  type DnsFlags,
  dnsFlags,
  reportUnchecked,
} from "../../operations/gateway/dns-flags.ts";
import {
  defaultImage,
  newGatewayNetwork,
  newGatewaySpec,
  withPorts,
} from "../../operations/gateway/gateway-spec.ts";
import { findOlderEngines, withIpv6 } from "../../operations/gateway/ipv6-network.ts";
import { applyIsolation } from "../../operations/gateway/isolation.ts";
import { describeOlderProxies } from "../../operations/gateway/older-proxies.ts";
import { readPem } from "../../operations/gateway/read-pem.ts";
import { type SiteFlags, siteFlags, withSiteFlags } from "../../operations/gateway/site-flags.ts";
import { handleTakenPort } from "../../operations/gateway/taken-port.ts";

export const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory";

interface EnableFlags extends DnsFlags, SiteFlags, WaitFlags {
  readonly email: string;
  readonly acmeDirectory: string;
  readonly acmeRoots: string;
  readonly image: string;
  readonly noResolveImage: boolean;
  readonly constraint: readonly string[];
  readonly httpPort: number;
  readonly httpsPort: number;
  readonly isolate: boolean;
}

const text = { kind: "value", parse: accept } as const;
const port = { kind: "value", placeholder: "port", parse: parsePort } as const;

export const gatewayEnable: AnyCommand = defineCommand<EnableFlags>({
  summary: "Run the gateway on the nodes, or change its settings",
  examples: [
    [
      "Serve HTTPS with certificates from Let's Encrypt",
      "swarmctl gateway enable --email ops@example.com",
    ],
    [
      "Get certificates without a public port, also for wildcards",
      "swarmctl gateway enable --dns nsupdate --dns-credentials acme.key",
    ],
  ],
  flags: {
    email: {
      ...text,
      placeholder: "address",
      summary: "contact for the ACME account, which accepts the CA's terms of service",
    },
    acmeDirectory: {
      ...text,
      placeholder: "url|none",
      summary: "ACME directory, or none to use only uploaded certificates (default Let's Encrypt)",
    },
    acmeRoots: {
      ...text,
      placeholder: "file",
      summary: "PEM roots to trust for a private ACME directory; '' for the system's",
    },
    ...dnsFlags,
    image: { ...text, placeholder: "image", summary: `Traefik image (default ${defaultImage})` },
    noResolveImage: { kind: "switch", summary: "do not query the registry for the image digest" },
    constraint: {
      kind: "list",
      placeholder: "constraint",
      summary: "run only on the nodes that match; '' for all nodes",
      parse: (items) => accept(items.filter((item) => item !== "")),
    },
    httpPort: { ...port, summary: "node port for redirects and challenges (default 80)" },
    httpsPort: { ...port, summary: "node port for HTTPS (default 443)" },
    isolate: {
      kind: "switch",
      summary:
        "let only the proxies connect over the gateway's network (default for a new gateway)",
    },
    ...siteFlags,
    ...waitFlags,
  },
  async run(context, { flags }) {
    const { client } = context;
    const { acme: current, dns, lastSettings, serviceId } = await client.call("GetGateway", {});
    const acme = await chooseAcme(context, flags, current);
    const dnsChange = await chooseDns(context, flags, dns);
    if (dnsChange?.dns && acme.directoryUrl === "") {
      const why = "the swarm uses only uploaded certificates";
      throw usageError("a DNS provider needs an ACME directory", why, "add --email ADDRESS");
    }
    const old = serviceId ? (await client.call("GetService", { serviceId })).service : undefined;
    const changed = await changeSpec(context, withLastSettings(flags, lastSettings), old);
    const isolated = await applyIsolation(context, changed, {
      isolate: flags.isolate,
      old,
      lastSettings,
    });
    const sited = withSiteFlags(isolated, flags, lastSettings);
    const ipv6 = flags.ipv6 ?? lastSettings?.ipv6;
    const spec = ipv6 === undefined ? sited : await withIpv6(client, sited, ipv6);
    if (flags.ipv6 === true) await warnOfOlderEngines(context);
    if (dnsChange !== undefined) await client.call("ConfigureAcmeDns", dnsChange);
    await client.call("ConfigureAcme", { acme });
    if (dnsChange?.dns) await reportUnchecked(context, flags);
    const { service } = await (old === undefined
      ? submit(context, "CreateService", { spec })
      : submit(context, "UpdateService", { serviceId, serviceVersion: old.meta.version, spec }));
    const gateway = { isNew: old === undefined, serviceId: service?.id ?? "" };
    await waitAsFlagged(context, flags, { service }).catch((error: unknown) =>
      handleTakenPort(context, gateway, error),
    );
    if (old === undefined) warnOfKeptPorts(context, flags, spec);
    const gap = await describeOlderProxies(client);
    if (gap !== undefined) context.report({ kind: "warning", text: gap });
  },
});

export async function chooseAcme(
  context: CommandContext,
  { acmeDirectory, acmeRoots, email }: FlagValues<EnableFlags>,
  current: AcmeSettings | undefined,
): Promise<AcmeSettings> {
  // An address alone turns ACME on.
  const kept = email && !current?.directoryUrl ? undefined : current?.directoryUrl;
  const settings = {
    directoryUrl: acmeDirectory === "none" ? "" : (acmeDirectory ?? kept ?? letsEncrypt),
    email: email ?? current?.email ?? "",
    rootsPem: acmeRoots
      ? await readPem(context, acmeRoots)
      : (acmeRoots ?? current?.rootsPem ?? ""),
  };
  if (settings.directoryUrl === "" || settings.email !== "") return settings;
  const remedy = "add --email ADDRESS, or --acme-directory none to use only your own certificates";
  throw usageError("the email address is missing", "the ACME account needs a contact", remedy);
}

async function warnOfOlderEngines({ client, report }: CommandContext): Promise<void> {
  const older = findOlderEngines((await client.call("ListNodes", {})).nodes);
  if (older.length === 0) return;
  const settings = '"experimental": true and "ip6tables": true in /etc/docker/daemon.json';
  const text = `on ${nameSome(older)}, Docker preserves IPv6 addresses only with ${settings}`;
  report({ kind: "warning", text });
}

function warnOfKeptPorts(
  { report }: CommandContext,
  { httpPort = 80, httpsPort = 443 }: FlagValues<EnableFlags>,
  { endpoint }: ServiceSpec,
): void {
  const { http, https } = gatewayPortsOf(endpoint);
  if (http === httpPort && https === httpsPort) return;
  const text = `the gateway has kept its earlier ports, ${http} and ${https}; to use the standard ones, add --http-port 80 --https-port 443`;
  report({ kind: "warning", text });
}

function withLastSettings(
  flags: FlagValues<EnableFlags>,
  last: ProxySettings | undefined,
): FlagValues<EnableFlags> {
  if (last === undefined) return flags;
  const { image = last.image, constraint = last.constraints } = flags;
  const { httpPort = last.httpPort, httpsPort = last.httpsPort } = flags;
  return { ...flags, image, constraint, httpPort, httpsPort };
}

async function changeSpec(
  context: CommandContext,
  flags: FlagValues<EnableFlags>,
  old: Service | undefined,
): Promise<ServiceSpec> {
  const before = gatewayPortsOf(old?.spec.endpoint);
  const ports = { http: flags.httpPort ?? before.http, https: flags.httpsPort ?? before.https };
  if (ports.http === ports.https) {
    throw usageError("invalid ports", `HTTP and HTTPS would both use ${ports.http}`, "change one");
  }
  const base = withPorts(old?.spec ?? newGatewaySpec(await ensureNetwork(context)), ports);
  const { placement } = base.task;
  const constraints = flags.constraint ?? placement?.constraints ?? [];
  const task = {
    ...base.task,
    placement: { preferences: [], platforms: [], maxReplicas: 0, ...placement, constraints },
  };
  const image = flags.image ?? (old === undefined ? defaultImage : undefined);
  const change = await findChange(
    context,
    image === undefined ? {} : { image, noResolveImage: flags.noResolveImage },
    old?.spec,
  );
  return change({ ...base, task });
}

/** A network that the user has created under this name is kept, which is how to choose its subnet or encrypt it. */
async function ensureNetwork({ client }: CommandContext): Promise<string> {
  const { networks } = await client.call("ListNetworks", { filters: { names: [gatewayName] } });
  const network =
    networks[0] ?? (await client.call("CreateNetwork", { spec: newGatewayNetwork() })).network;
  const driver = network?.spec.driverConfig?.name || "overlay";
  if (driver === "overlay") return network?.id ?? "";
  const why = `it uses the ${driver} driver, and the gateway needs an overlay network`;
  const remedy = `remove it with swarmctl network rm ${gatewayName}`;
  throw usageError(`network ${gatewayName} cannot be used`, why, remedy);
}

function parsePort(word: string): Parsed<number> {
  const number = /^\d{1,5}$/.test(word) ? Number(word) : 0;
  return number >= 1 && number <= 65_535
    ? accept(number)
    : refuse("it is not a port", "use 1 to 65535");
}
