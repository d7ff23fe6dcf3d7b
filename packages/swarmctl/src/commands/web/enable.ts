import { isDeepStrictEqual } from "node:util";
import type { GetGatewayResponse, Service, ServiceSpec } from "@swarmkit/proto/types";
import { webName } from "@swarmkit/spec/access";
import { gatewayPortsOf, parseRoute, type Route, routesOf } from "@swarmkit/spec/gateway";
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { describeProblems } from "@swarmkit/spec/problems";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { containerSubnet } from "../../base/container-subnet.ts";
import { CliError, usageError } from "../../base/errors.ts";
import { version } from "../../base/version.ts";
import { toggle, value } from "../../cli/flags/flag-records.ts";
import { waitFlags } from "../../cli/flags/wait-flags.ts";
import { findChange } from "../../cli/service-settings/table.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { imageRemedy } from "../../local/own-image.ts";
import { submit } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { pushImage, toLocalImage } from "../../operations/images/push-image.ts";
import { showLastLines } from "../../operations/last-log-lines.ts";
import { endOf, explainInterruptedWait } from "../../operations/service/rollout-errors.ts";
import { ServicesWatch } from "../../operations/service/services-watch.ts";
import { execute } from "../../operations/task/exec.ts";
import { findRunning } from "../../operations/task/find-running.ts";
import { withImage } from "../../stack/load/build-images.ts";
import { describeDownload } from "../../view-model/client-downloads.ts";
import {
  findWebService,
  serveCommand,
  toWebSpec,
  type WebSettings,
  webPort,
} from "./web-service.ts";

interface Flags {
  readonly route: Route;
  readonly image: string;
  readonly noResolveImage: boolean;
  readonly quiet: boolean;
}

const what = "cannot enable the web UI";
const ownImage = `${webName}:latest`;

export const webEnable: AnyCommand = defineCommand<Flags>({
  summary: "Run the team's web UI behind the gateway, or update it",
  flags: {
    route: value("host", "host name of the web UI, optionally followed by allow=RANGE", parseHost),
    image: value("image", "image of swarmkit to run; '' for this swarmctl (default)", accept),
    noResolveImage: toggle("do not query the registry for the image digest"),
    quiet: waitFlags.quiet,
  },
  async run(context, { flags }) {
    const { client } = context;
    const old = await findWebService(context);
    const route = flags.route ?? (old && routesOf(old.spec)[0]);
    if (route === undefined)
      throw usageError(what, "it has no host name", "add --route, such as --route ops.example.com");
    const allowed = old && routesOf(old.spec)[0]?.allow;
    if (allowed && !route.allow)
      context.tell(
        `Warning: the new route lacks allow=${allowed.join(" allow=")}, so any client can reach the login screen\n`,
      );
    const gateway = await client.call("GetGateway", {});
    checkRoute(gateway, route, old);
    const settings = await findSettings(context, route, gateway.serviceId);
    const spec = await chooseImage(context, toWebSpec(old?.spec, route, settings), flags);
    const { service } = await (old === undefined
      ? submit(context, "CreateService", { spec })
      : submit(context, "UpdateService", {
          serviceId: old.id,
          serviceVersion: old.meta.version,
          spec,
        }));
    if (service !== undefined) await awaitWeb(context, service, settings, flags.quiet === true);
    await warnOfCertificate(context, route);
    if (!flags.quiet) context.tell(`${describeDownload(settings.origin)}\n`);
    context.write(`${settings.origin}\n`);
  },
});

function parseHost(text: string): Parsed<Route> {
  const [host = "", ...options] = text.trim().split(/\s+/);
  if (/[/:*]/.test(host) || options.some((option) => !option.startsWith("allow=")))
    return refuse("the web UI needs a whole host", "use a name such as ops.example.com");
  return parseRoute([`${host}:${webPort}`, ...options].join(" "));
}

/** A service on any path of the host would receive the users' cookies. */
function checkRoute(gateway: GetGatewayResponse, { host }: Route, old: Service | undefined): void {
  if (gateway.serviceId === "") {
    const remedy = "run 'swarmctl gateway enable' first";
    throw new CliError("failed", { what, why: "the gateway is disabled", remedy });
  }
  const taken = gateway.routes.find((route) => route.host === host && route.serviceId !== old?.id);
  if (taken === undefined) return;
  throw new CliError("conflict", {
    what,
    why: `service ${taken.serviceName} has the route ${host}${taken.path}`,
    remedy: "choose a host name that no other service uses",
  });
}

async function findSettings(
  { client }: CommandContext,
  { host }: Route,
  gatewayId: string,
): Promise<WebSettings> {
  const found = await client.call("ListManagers", {}).catch(ignoring("UNIMPLEMENTED"));
  const addresses = found?.managers.flatMap(({ usersAddress }) => usersAddress || []) ?? [];
  if (found === undefined || addresses.length === 0) {
    throw new CliError("failed", {
      what,
      why: "no manager listens for users",
      remedy: "start the managers with --listen-users, such as --listen-users 0.0.0.0:4243",
    });
  }
  const { service } = await client.call("GetService", { serviceId: gatewayId });
  return {
    origin: new URL(`https://${host}:${gatewayPortsOf(service?.spec.endpoint).https}`).origin,
    managers: addresses.sort().join(),
    rootCa: found.rootCertificate,
  };
}

async function chooseImage(
  context: CommandContext,
  spec: ServiceSpec,
  { image, noResolveImage, quiet }: FlagValues<Flags>,
): Promise<ServiceSpec> {
  if (image) return (await findChange(context, { image, noResolveImage }, spec))(spec);
  if (noResolveImage) throw usageError(what, "--no-resolve-image needs --image", "omit it");
  const current = spec.task.container?.image ?? "";
  if (image === undefined && current !== "" && !current.includes(`${ownImage}@`)) {
    context.tell(`Note: the image remains ${current}; use --image to upgrade it\n`);
    return spec;
  }
  const { nodes } = await context.client.call("ListNodes", {});
  const other = nodes
    .map((node) => (node.managerStatus ? swarmdVersionOf(node) : ""))
    .find((it) => it !== "" && it !== version);
  if (other !== undefined)
    context.tell(
      `Warning: a manager runs ${other}, but the web UI will run and hand out this swarmctl, ${version}; repeat the command with the managers' release\n`,
    );
  const names = { name: ownImage, wanted: "the web UI's image" };
  const local = await toLocalImage(await context.buildOwnImage(), names, nodes).catch(adviseImage);
  await pushImage(context, local, {}, quiet === true).finally(local.saved.discard);
  return withImage(spec, local);
}

function adviseImage(error: unknown): never {
  if (!(error instanceof CliError)) throw error;
  throw new CliError(error.kind, { ...error.parts, remedy: imageRemedy }, { cause: error });
}

async function warnOfCertificate(
  { client, now, tell }: CommandContext,
  { host }: Route,
): Promise<void> {
  const { certificates, routes } = await client.call("GetGateway", {});
  const id = routes.find((route) => route.host === host)?.certificateId;
  const own = certificates.filter((certificate) => certificate.id === id);
  const missing = `${host} has no certificate: add one with 'swarmctl certificate add'`;
  for (const problem of id ? describeProblems(own, now()) : [missing])
    tell(`Warning: ${problem}\n`);
}

/** Resolves once the service runs and has reached a manager. Throws CliError or CommandExit otherwise. */
async function awaitWeb(
  context: CommandContext,
  service: Service,
  { managers }: WebSettings,
  isQuiet: boolean,
): Promise<void> {
  const before = await context.client.call("ListTasks", { filters: { serviceIds: [service.id] } });
  const watch = await ServicesWatch.open(context, { isQuiet, crashLimit: "loop" });
  watch.add({ service, sinceIndex: service.meta.version.index, isRollback: false });
  const failure = await watch.until(new Set([webName])).catch((error: unknown) => {
    throw explainInterruptedWait(error, webName);
  });
  if (failure !== undefined) {
    const { lastCrash } = failure.watched;
    // After a rollback, the last crash can be that of a task with the addresses of lost managers.
    if (
      lastCrash &&
      isDeepStrictEqual(lastCrash.spec.container?.env, service.spec.task.container?.env)
    )
      await showLastLines(context, lastCrash);
    const allow = `sudo ufw allow from ${containerSubnet} to any port ${managers.split(":").at(-1)} proto tcp`;
    context.tell(
      `Note: the managers' firewalls must let containers connect to the port of --listen-users. With ufw, run '${allow}' there, and repeat this command. 'swarmctl service logs ${webName}' shows every attempt.\n`,
    );
    throw endOf(failure.verdict, webName, context.timeoutMs, { update: "'swarmctl web enable'" });
  }
  // A new task has just reached a manager, or it would not be healthy. A task that was kept has to try again.
  const container = await findRunning(context, webName);
  const isKept = before.tasks.some(
    ({ id, status }) => id === container.task.id && status.state === "RUNNING",
  );
  if (!isKept) return;
  const keyboard = await context.openKeyboard();
  const check = [...serveCommand, "--check"];
  await execute(context, container, check, { keyboard, options: {} }).finally(keyboard.close);
}
