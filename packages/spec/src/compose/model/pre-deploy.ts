// The `x-pre_deploy` extension, with the keys that Uncloud gave it.
import { record } from "../shape/record.ts";
import { duration } from "../shape/scalars.ts";
import type { Shape } from "../shape/shape.ts";
import { type Command, command } from "./command.ts";

export interface ComposePreDeploy {
  readonly command?: Command;
  readonly timeout?: string;
}

export const preDeploy: Shape<ComposePreDeploy> = record<ComposePreDeploy>({
  command,
  timeout: duration,
});
