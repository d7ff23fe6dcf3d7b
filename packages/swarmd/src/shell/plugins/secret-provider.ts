// Fetches a secret's value from its driver plugin, using Docker's protocol (swarmkit manager/drivers).
import { Agent } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { enumNumber } from "@swarmkit/proto";
import type { Driver, Task } from "@swarmkit/proto/types";
import { secretBytesLimit, taskName } from "@swarmkit/spec";
import { listMembers } from "@swarmkit/spec/pods";
import type { DriverValue, SecretRequest } from "../../core/dispatcher/driver-secrets.ts";
import type { Refusal } from "../../core/lib/outcome.ts";
import type { Millis } from "../../core/lib/time.ts";
import { post } from "../base/net/http-request.ts";
import { toReasonLine } from "../base/net/refusal-reason.ts";
import { withinLimit } from "../base/within-limit.ts";
import { type PluginFinder, pluginHeaders } from "./plugin-finder.ts";

/** The capability of secret plugins. */
const secretProvider = "secretprovider";

/** Maximum number of concurrent calls. Others queue in the HTTP agent, which counts toward their timeout. */
const callsMax = 32;
/** The timeout for fetching a value, including plugin discovery. The task is not dispatched in the meantime. */
const valueLimitMs: Millis = 10_000;
/** Error codes which indicate that the plugin is not running or has just exited. */
const awayCodes: ReadonlySet<string> = new Set(["ECONNREFUSED", "ECONNRESET", "ENOENT", "EPIPE"]);
/** How long to wait for a plugin to restart. */
const restartMs: Millis = 2000;
/** Fits the largest secret in base64, plus an error message. */
const answerBytesMax = 1024 * 1024;

export class SecretProvider {
  readonly #plugins: PluginFinder;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: callsMax });

  constructor(plugins: PluginFinder) {
    this.#plugins = plugins;
  }

  /** Fetches the secret's value for a task. Rejects with the reason on failure. */
  async get(wanted: SecretRequest): Promise<DriverValue> {
    return await withinLimit(this.#get(wanted), valueLimitMs);
  }

  /** Returns an error if the driver is not available on this host. */
  async check({ name }: Driver): Promise<Refusal | undefined> {
    const found = await this.#plugins.find(name, secretProvider);
    return found.ok ? undefined : found;
  }

  close(): void {
    this.#agent.destroy();
  }

  /** Retries once if the plugin may be restarting, so that a restart does not leave a task without its secret. */
  async #get(wanted: SecretRequest): Promise<DriverValue> {
    try {
      return await this.#ask(wanted);
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      if (!awayCodes.has(code)) throw error;
      this.#plugins.forget(wanted.secret.spec.driver?.name ?? "", secretProvider);
      await pause(restartMs);
      return await this.#ask(wanted);
    }
  }

  async #ask({ secret, task }: SecretRequest): Promise<DriverValue> {
    const found = await this.#plugins.find(secret.spec.driver?.name ?? "", secretProvider);
    if (!found.ok) throw new Error(found.message);
    const { address } = found.value;
    const answer = await post({
      ...address,
      ...(address.socketPath === undefined ? {} : { agent: this.#agent }),
      path: "/SecretProvider.GetSecret",
      headers: pluginHeaders,
      signal: AbortSignal.timeout(valueLimitMs),
      body: JSON.stringify(toPluginRequest({ secret, task })),
      answerBytesMax,
    });
    return readAnswer(answer);
  }
}

/** Errors must not include any part of the response except the plugin's own error message. */
function readAnswer(text: string): DriverValue {
  const { Value: value = "", Err: error, DoNotReuse: doNotReuse } = parse(text);
  if (typeof error === "string" && error !== "") throw new Error(toReasonLine(error));
  const data = Buffer.from(typeof value === "string" ? value : "", "base64");
  if (data.length === 0 || data.length >= secretBytesLimit) {
    throw new Error(
      `the plugin returned ${data.length} bytes: a secret must be non-empty and smaller than ${secretBytesLimit} bytes`,
    );
  }
  return { data, doNotReuse: doNotReuse === true };
}

function parse(text: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    throw new Error("the plugin's response is not valid JSON");
  }
}

/** Uses the field names of the plugin protocol. Enums are sent as their protobuf numbers. */
function toPluginRequest({ secret, task }: SecretRequest): unknown {
  const { name, labels } = secret.spec.annotations;
  // A task gets one value, so a pod is represented by the first of its containers that mounts the secret.
  const containers = listMembers(task.spec).map(({ spec }) => spec.container);
  const container =
    containers.find((one) => one?.secrets.some(({ secretId }) => secretId === secret.id)) ??
    containers[0];
  return {
    SecretName: name,
    SecretLabels: labels,
    ServiceHostname: container?.hostname,
    ServiceID: task.serviceId,
    ServiceName: task.serviceAnnotations.name,
    ServiceLabels: task.serviceAnnotations.labels,
    TaskID: task.id,
    TaskName: taskName(task),
    TaskImage: container?.image,
    NodeID: task.nodeId,
    ServiceEndpointSpec: toPluginEndpoint(task),
  };
}

function toPluginEndpoint({ endpoint }: Task): unknown {
  if (endpoint?.spec === undefined) return undefined;
  const { mode, ports } = endpoint.spec;
  return {
    Mode: enumNumber("EndpointSpecResolutionMode", mode),
    Ports: ports.map((port) => ({
      Name: port.name,
      Protocol: enumNumber("PortConfigProtocol", port.protocol),
      TargetPort: port.targetPort,
      PublishedPort: port.publishedPort,
      PublishMode: enumNumber("PortConfigPublishMode", port.publishMode),
    })),
  };
}
