// Every RPC that a viewer or a deployer may call, apart from those with the verbs `login` and `identify`.
import { engineRules } from "./engine-rules.ts";
import { imageRules } from "./image-rules.ts";
import { oneOffRules } from "./one-off-rules.ts";
import { projectRules } from "./project-rules.ts";
import { readRules } from "./read-rules.ts";
import type { RpcRules } from "./scope.ts";
import { writeRules } from "./write-rules.ts";

export const rpcRules: RpcRules = {
  ...readRules,
  ...writeRules,
  ...imageRules,
  ...oneOffRules,
  ...projectRules,
  ...engineRules,
};
