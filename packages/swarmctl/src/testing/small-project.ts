import { getCodec } from "@swarmkit/proto";
import { packFiles } from "../stack/stored/project-files.ts";
import { testNowMs } from "./builders.ts";
import type { Handlers } from "./fake-client.ts";

const hourAgo = { seconds: Math.floor(testNowMs / 1000) - 3600 };
const variables = [
  { name: "TAG", author: "ci", updatedAt: hourAgo },
  { name: "OLD", author: "ci", updatedAt: hourAgo, isRemoved: true },
  { name: "MODE\u001b[2J", file: "web.env", author: "ann", updatedAt: hourAgo },
];
const version = { revision: 3, author: "ci", savedAt: hourAgo };
const compose = Buffer.from("# \u001b[2J\nservices: {web: {image: 'busybox:1.36'}}\n");
const project = getCodec("ProjectFiles").create({
  composeFiles: ["compose.yaml"],
  files: [{ path: "compose.yaml", data: compose }],
});

/** The stored project of the stack `shop`. */
export const smallProject: Handlers = {
  GetProject: () => ({ variables, versions: [version], currentRevision: 3 }),
  RevealProject: () => ({ variables, version, data: packFiles(project) ?? new Uint8Array() }),
  UpdateVariables: () => ({}),
};
