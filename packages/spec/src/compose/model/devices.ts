// Host devices: mappings of files under /dev, and requests for driver-managed devices such as GPUs.
import { accept, refuse } from "../../parse/index.ts";
import { type Pairs, pairs } from "../shape/dictionary.ts";
import { list, uniqueTexts } from "../shape/list.ts";
import { record } from "../shape/record.ts";
import { text } from "../shape/scalars.ts";
import { type Shape, scalar, takeLater, unused } from "../shape/shape.ts";

export interface DeviceRequest {
  readonly capabilities?: readonly string[];
  readonly driver?: string;
  /** -1 means all devices. */
  readonly count?: number;
  readonly device_ids?: readonly string[];
  readonly options?: Pairs;
}

const deviceCount: Shape<number> = scalar((written) => {
  if (written.toLowerCase() === "all") return accept(-1);
  return /^-?[0-9]{1,9}$/.test(written)
    ? accept(Number(written))
    : refuse(`"${written}" is not a valid count`, "use an integer, or all");
});

const deviceRequest: Shape<DeviceRequest> = record<DeviceRequest>(
  {
    capabilities: uniqueTexts,
    driver: text,
    count: deviceCount,
    device_ids: uniqueTexts,
    options: unused(pairs, "devices are requested only by name or count"),
  },
  {
    finish: (request) =>
      request.count === undefined && request.device_ids === undefined
        ? { ...request, count: -1 }
        : request,
  },
);

export const deviceRequests: Shape<readonly DeviceRequest[]> = list(deviceRequest);

/** `all`, or a list of device requests. */
export const gpus: Shape<readonly DeviceRequest[]> = {
  fields: deviceRequest.fields,
  merge: takeLater,
  read: (tree, reading) =>
    tree.kind === "text" && tree.text.toLowerCase() === "all"
      ? [{ count: -1 }]
      : deviceRequests.read(tree, reading),
};

export interface DeviceMapping {
  readonly source: string;
  readonly target?: string;
  readonly permissions?: string;
}

const deviceMapping: Shape<DeviceMapping> = record<DeviceMapping>(
  { source: text, target: text, permissions: text },
  {
    required: ["source"],
    short: (tree) => {
      const [source = "", target = source, permissions = "rwm"] =
        tree.kind === "text" ? tree.text.split(":") : [];
      return { source, target, permissions };
    },
  },
);

export const deviceMappings: Shape<readonly DeviceMapping[]> = list(deviceMapping, {
  keyOf: ({ source, target = source }) => target,
});
