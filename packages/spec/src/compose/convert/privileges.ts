// Converts security options and Linux capabilities.
import type {
  ContainerSpec,
  DeepPartial,
  Privileges,
  PrivilegesSELinuxContext,
} from "@swarmkit/proto/types";
import { parseCapability } from "../../parse/index.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import { resolvePath } from "../source/paths.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";

const contexts = ["user", "role", "type", "level"] as const;

export function convertPrivileges(
  { security_opt = [] }: ComposeService,
  report: ServiceReport,
): DeepPartial<Privileges> {
  let privileges: DeepPartial<Privileges> = {};
  let selinux: DeepPartial<PrivilegesSELinuxContext> | undefined;
  for (const [index, option] of security_opt.entries()) {
    const [, key = "", value = ""] = /^([^=:]*)[=:]?(.*)$/s.exec(option) ?? [];
    const context = key === "label" ? readContext(value) : undefined;
    if (context !== undefined) selinux = { ...selinux, ...context };
    else if (key === "no-new-privileges" && ["", "true", "false"].includes(value)) {
      privileges = { ...privileges, noNewPrivileges: value !== "false" };
    } else if (key === "seccomp") {
      const mode = value === "unconfined" ? "UNCONFINED" : "CUSTOM";
      privileges = { ...privileges, seccomp: { mode } };
    } else if (key === "apparmor" && value === "unconfined") {
      privileges = { ...privileges, apparmor: { mode: "DISABLED" } };
    } else {
      const place = placeOf(security_opt, index);
      report.cannot("security_opt", restrictions.securityOption.reason(option), place);
    }
  }
  return { ...privileges, ...(selinux === undefined ? {} : { selinuxContext: selinux }) };
}

function readContext(value: string): DeepPartial<PrivilegesSELinuxContext> | undefined {
  if (value === "disable") return { disable: true };
  const [key = "", ...rest] = value.split(":");
  const known = contexts.find((context) => context === key);
  return known === undefined ? undefined : { [known]: rest.join(":") };
}

/** The path of the seccomp profile in `seccomp=FILE`. */
export function findSeccompPath(
  { security_opt = [] }: ComposeService,
  folder: string,
): string | undefined {
  const [path] = security_opt.flatMap((text) => /^seccomp[=:](.+)$/s.exec(text)?.[1] ?? []);
  return path === undefined || path === "unconfined" ? undefined : resolvePath(folder, path);
}

/** As in Docker Engine, a capability in both lists is added, and ALL subsumes the others. */
export function convertCapabilities(
  { cap_add = [], cap_drop = [] }: ComposeService,
  report: ServiceReport,
): Pick<ContainerSpec, "capabilityAdd" | "capabilityDrop"> {
  const read = (key: "cap_add" | "cap_drop", names: readonly string[]): readonly string[] => {
    const found = names.flatMap((name, index) => {
      const parsed = parseCapability(name);
      if (parsed.ok) return [parsed.value];
      report.refuse(key, [parsed.why, "use a capability such as NET_ADMIN"], placeOf(names, index));
      return [];
    });
    return found.includes("ALL") ? ["ALL"] : [...new Set(found)].sort();
  };
  const capabilityAdd = read("cap_add", cap_add);
  const dropped = read("cap_drop", cap_drop);
  return { capabilityAdd, capabilityDrop: dropped.filter((name) => !capabilityAdd.includes(name)) };
}
