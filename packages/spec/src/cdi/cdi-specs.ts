// Reads Container Device Interface (CDI) specs, as far as a scheduler needs them.
import { parse } from "yaml";
import { isCdiName } from "../policies/devices-type.ts";

export interface CdiSpec {
  /** For example `nvidia.com/gpu`. */
  readonly kind: string;
  readonly devices: readonly CdiDevice[];
}

interface CdiDevice {
  readonly name: string;
  /** Identifies the hardware. Empty if the device has no device nodes. */
  readonly paths: readonly string[];
}

/** Accepts JSON and YAML. Returns undefined for anything but a spec. */
export function parseCdiSpec(text: string): CdiSpec | undefined {
  try {
    const { kind, devices } = parse(text, { schema: "failsafe", logLevel: "error" });
    const spec: CdiSpec = { kind, devices: devices.map(toDevice) };
    return spec.devices.every(({ name }) => name && isCdiName(`${kind}=${name}`))
      ? spec
      : undefined;
  } catch {
    return undefined;
  }
}

interface WrittenDevice {
  readonly name: string;
  readonly containerEdits?: { readonly deviceNodes?: readonly { readonly path: string }[] };
}

function toDevice({ name, containerEdits }: WrittenDevice): CdiDevice {
  return {
    name,
    paths: (containerEdits?.deviceNodes ?? []).map(({ path }) => String(path)).sort(),
  };
}

/**
 * Lists each device once, by its class and full name. Vendors list a card by index, by UUID and in `all`. The longest
 * name wins, because a UUID survives a change in the order of the cards. Of several specs for a name, the last one counts.
 */
export function listCdiDevices(
  specs: readonly CdiSpec[],
): readonly { readonly kind: string; readonly value: string }[] {
  const byName = new Map(
    specs.flatMap(({ kind, devices }) =>
      devices.map((device) => [`${kind}=${device.name}`, { ...device, kind }] as const),
    ),
  );
  const byHardware = new Map<string, string>();
  for (const [value, { kind, name, paths }] of byName) {
    if (name === "all") continue;
    const key = paths.length === 0 ? value : `${kind} ${paths.join(" ")}`;
    if (value.length > (byHardware.get(key)?.length ?? 0)) byHardware.set(key, value);
  }
  return [...byHardware.values()]
    .sort()
    .map((value) => ({ kind: value.replace(/^.*\/|=.*$/g, ""), value }));
}
