// Host devices, in the syntax of `docker run --device`.
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import type { PolicyType } from "./policy.ts";
import { listType } from "./types.ts";

export type Device =
  | {
      readonly kind: "path";
      readonly source: string;
      readonly target: string;
      readonly access: string;
    }
  /** A Container Device Interface name, such as `nvidia.com/gpu=0`. */
  | { readonly kind: "cdi"; readonly name: string };

const cdiName = /^[a-z][\w.-]*\/[a-z][\w.-]*=\w[\w.:-]*$/i;
const accessPattern = /^(?!.*(.).*\1)[rwm]{1,3}$/;
const remedy = "use /dev/NAME[:TARGET][:rwm], or a CDI name such as nvidia.com/gpu=0";

export function isCdiName(text: string): boolean {
  return cdiName.test(text);
}

export function parseDevice(text: string): Parsed<Device> {
  if (isCdiName(text)) return accept({ kind: "cdi", name: text });
  const parts = text.split(":");
  const hasAccess = parts.length > 1 && accessPattern.test(parts.at(-1) ?? "");
  const access = (hasAccess && parts.pop()) || "rwm";
  const [source = "", target = source, ...more] = parts;
  if (more.length > 0 || ![source, target].every((path) => /^\/[^,\p{Cc}]+$/u.test(path))) {
    return refuse(`"${text}" is not a device`, remedy);
  }
  return accept({ kind: "path", source, target, access });
}

function formatDevice(device: Device): string {
  if (device.kind === "cdi") return device.name;
  const { access, source, target } = device;
  return [
    source,
    ...(target === source ? [] : [target]),
    ...(access === "rwm" ? [] : [access]),
  ].join(":");
}

export const devicesType: PolicyType<readonly Device[]> = listType(
  "device",
  parseDevice,
  formatDevice,
);
