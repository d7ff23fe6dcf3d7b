// Converts the networks, volumes, secrets and configs of a running stack back to Compose definitions.
import type { Config, Network, Secret, Service } from "@swarmkit/proto/types";
import { driverOf, overlayDriver } from "../../networks.ts";
import { stackOf } from "../../stack/labels.ts";
import { decodeUtf8 } from "../../template/utf8.ts";
import type { ComposeNetwork } from "../model/networks.ts";
import type { ComposeData, ComposeVolume } from "../model/storage.ts";
import { withoutStackLabel } from "./names.ts";

export interface RunningStack {
  readonly name: string;
  readonly services: readonly Service[];
  readonly networks: readonly Network[];
  readonly secrets: readonly Secret[];
  readonly configs: readonly Config[];
}

/** Collects the objects that services refer to while the services are being converted. */
export class UsedParts {
  readonly networks: Map<string, ComposeNetwork> = new Map();
  readonly volumes: Map<string, ComposeVolume> = new Map();
  readonly secrets: Map<string, ComposeData> = new Map();
  readonly configs: Map<string, ComposeData> = new Map();
  readonly #running: RunningStack;
  readonly #keyOf: (name: string) => string;

  constructor(running: RunningStack, keyOf: (name: string) => string) {
    this.#running = running;
    this.#keyOf = keyOf;
  }

  get stack(): string {
    return this.#running.name;
  }

  /** Returns the network's key in the Compose file. `target` is an ID or a name. */
  useNetwork(target: string): string {
    const found = this.#running.networks.find(
      ({ id, spec }) => id === target || spec.annotations.name === target,
    );
    const name = found?.spec.annotations.name ?? target;
    const isOwn = found !== undefined && stackOf(found) === this.stack;
    const key = findKey(this.networks, name, isOwn ? this.#keyOf(name) : name);
    this.networks.set(key, isOwn ? describeNetwork(found) : { name, external: true });
    return key;
  }

  useVolume(name: string, volume: ComposeVolume): string {
    const key = findKey(this.volumes, name, this.#keyOf(name));
    this.volumes.set(key, { name, ...volume });
    return key;
  }

  /** Secret data cannot be read back, so secrets are declared as external. */
  useSecret(name: string): string {
    this.secrets.set(name, { name, external: true });
    return name;
  }

  useConfig(id: string, name: string): string {
    const found = this.#running.configs.find((config) => config.id === id);
    const content = found === undefined ? undefined : toText(found.spec.data);
    const driver = found?.spec.templating?.name;
    const templating = driver === undefined ? {} : { template_driver: driver };
    const isOwn = found !== undefined && stackOf(found) === this.stack && content !== undefined;
    const key = findKey(this.configs, name, isOwn ? this.#keyOf(name) : name);
    this.configs.set(key, isOwn ? { name, content, ...templating } : { name, external: true });
    return key;
  }
}

/** Picks a unique key: the stack's own `front` and an external object named `front` must not collide. */
function findKey(
  known: ReadonlyMap<string, { readonly name?: string }>,
  name: string,
  requested: string,
): string {
  let key = requested;
  while (known.has(key) && known.get(key)?.name !== name) key = `other-${key}`;
  return key;
}

/** Returns undefined for binary data, which a Compose file cannot contain. */
function toText(data: Uint8Array): string | undefined {
  const text = decodeUtf8(data);
  return /(?![\t\n\r])\p{Cc}/u.test(text ?? "") ? undefined : text;
}

function describeNetwork({ spec }: Network): ComposeNetwork {
  const { annotations, driverConfig, ipam, ipv6Enabled, internal, attachable } = spec;
  const options = Object.entries(driverConfig?.options ?? {});
  const pools = ipam?.configs ?? [];
  const driver = driverOf(spec);
  return {
    name: annotations.name,
    ...(driver === overlayDriver ? {} : { driver }),
    ...(options.length === 0 ? {} : { driver_opts: new Map(options) }),
    ...(pools.length === 0
      ? {}
      : {
          ipam: {
            config: pools.map(({ subnet, gateway, range, reserved }) => ({
              subnet,
              gateway,
              ip_range: range,
              aux_addresses: new Map(Object.entries(reserved)),
            })),
          },
        }),
    internal,
    attachable,
    labels: withoutStackLabel(annotations.labels),
    ...(ipv6Enabled ? { enable_ipv6: true } : {}),
  };
}
