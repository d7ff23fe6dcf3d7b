// Service settings that a swarm does not use. They are parsed so that `config` prints them as Compose does.
import { type Pairs, variables } from "../shape/dictionary.ts";
import { list, textOrTexts } from "../shape/list.ts";
import { lastOfAnything, type Raw } from "../shape/raw.ts";
import { record } from "../shape/record.ts";
import { bytes, choice, count, text, truth } from "../shape/scalars.ts";
import type { Shape } from "../shape/shape.ts";
import { type Command, command } from "./command.ts";
import { path } from "./common.ts";

interface WeightOfDevice {
  readonly path?: string;
  readonly weight?: number;
}

interface RateOfDevice {
  readonly path?: string;
  readonly rate?: string;
}

export interface ComposeBlkio {
  readonly weight?: number;
  readonly weight_device?: readonly WeightOfDevice[];
  readonly device_read_bps?: readonly RateOfDevice[];
  readonly device_read_iops?: readonly RateOfDevice[];
  readonly device_write_bps?: readonly RateOfDevice[];
  readonly device_write_iops?: readonly RateOfDevice[];
}

const rates: Shape<readonly RateOfDevice[]> = list(
  record<RateOfDevice>({ path: text, rate: bytes }),
);

export const blkio: Shape<ComposeBlkio> = record<ComposeBlkio>({
  weight: count,
  weight_device: list(record<WeightOfDevice>({ path: text, weight: count })),
  device_read_bps: rates,
  device_read_iops: rates,
  device_write_bps: rates,
  device_write_iops: rates,
});

export interface ComposeHook {
  readonly command?: Command;
  readonly image?: string;
  readonly user?: string;
  readonly privileged?: boolean;
  readonly working_dir?: string;
  readonly environment?: Pairs<string | null>;
  readonly per_replica?: boolean;
}

const hook: Shape<ComposeHook> = record<ComposeHook>({
  command,
  image: text,
  user: text,
  privileged: truth,
  working_dir: text,
  environment: variables,
  per_replica: truth,
});

export const hooks: Shape<readonly ComposeHook[]> = list(hook);

interface Watch {
  readonly path: string;
  readonly action: string;
  readonly target?: string;
  readonly exec?: ComposeHook;
  readonly include?: readonly string[];
  readonly ignore?: readonly string[];
  readonly initial_sync?: boolean;
}

export interface ComposeDevelop {
  readonly watch?: readonly Watch[];
}

const watch: Shape<Watch> = record<Watch>(
  {
    path,
    action: choice("rebuild", "sync", "restart", "sync+restart", "sync+exec"),
    target: text,
    exec: hook,
    include: textOrTexts,
    ignore: textOrTexts,
    initial_sync: truth,
  },
  { required: ["path", "action"] },
);

export const develop: Shape<ComposeDevelop> = record<ComposeDevelop>({ watch: list(watch) });

export interface ComposeProvider {
  readonly type: string;
  readonly options?: Raw;
}

export const provider: Shape<ComposeProvider> = record<ComposeProvider>(
  { type: text, options: lastOfAnything },
  { required: ["type"] },
);

export interface ComposeCredentialSpec {
  readonly config?: string;
  readonly file?: string;
  readonly registry?: string;
}

export const credentialSpec: Shape<ComposeCredentialSpec> = record<ComposeCredentialSpec>({
  config: text,
  file: text,
  registry: text,
});
