import type { ConfigSpec, SecretSpec } from "@swarmkit/proto/types";
import { checkFileName } from "./names.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Secret data must be smaller than this, as in SwarmKit. */
export const secretBytesLimit: number = 500 * 1024;

/** Config data must be smaller than this, as in SwarmKit. */
export const configBytesLimit: number = 1000 * 1024;

export function checkSecretSpec(spec: SecretSpec): SpecRefusal | undefined {
  const misnamed = checkFileName(spec.annotations);
  if (misnamed !== undefined) return misnamed;
  if (spec.driver?.name === "") return refuse("secret driver must have a name");
  // A secret driver supplies the data when a task needs it.
  const needsData = spec.driver === undefined;
  return (
    checkData(spec.data, { kind: "secret", needsData, bytesLimit: secretBytesLimit }) ??
    checkTemplating(spec)
  );
}

export function checkConfigSpec(spec: ConfigSpec): SpecRefusal | undefined {
  return (
    checkFileName(spec.annotations) ??
    checkData(spec.data, { kind: "config", needsData: true, bytesLimit: configBytesLimit }) ??
    checkTemplating(spec)
  );
}

function checkData(
  { length }: Uint8Array,
  rule: { readonly kind: string; readonly needsData: boolean; readonly bytesLimit: number },
): SpecRefusal | undefined {
  const { kind, needsData, bytesLimit } = rule;
  if (length < bytesLimit && (length > 0 || !needsData)) return undefined;
  const message = `${kind} data must be larger than 0 and less than ${bytesLimit} bytes`;
  return refuse(message);
}

function checkTemplating({ templating }: SecretSpec | ConfigSpec): SpecRefusal | undefined {
  const language = templating?.name ?? "";
  if (language === "" || language === "golang") return undefined;
  return refuse(`unrecognized template type "${language}"; use golang`);
}
