// Test helper that converts a Compose file given as a string.

import { toStack } from "../convert/stack.ts";
import type { Stack, StackService } from "../convert/types.ts";
import { formatProblem, loadTexts } from "./load-texts.ts";

export interface Converted {
  readonly stack: Stack;
  /** Each message is prefixed with its kind: `error`, `unsupported` or `warning`. */
  readonly messages: readonly string[];
}

const nothing: Stack = {
  name: "",
  networks: [],
  secrets: [],
  configs: [],
  volumes: [],
  declaredVolumes: [],
  services: [],
};

/** The stack is named `app`, and its file is /shop/compose.yaml. */
export function convertText(
  text: string,
  environment: Readonly<Record<string, string>> = {},
): Converted {
  const files = { "compose.yaml": text };
  const { loaded, problems } = loadTexts(files, { name: "app", environment });
  const stack = loaded === undefined ? nothing : toStack(loaded, problems);
  return {
    stack,
    messages: problems.all.map((problem) => `${problem.kind}: ${formatProblem(problem)}`),
  };
}

export interface ConvertedService {
  readonly service: StackService | undefined;
  readonly spec: StackService["spec"];
  readonly messages: readonly string[];
}

/**
 * Converts a service `web` that has an image plus these lines, which start at line 4, column 5 of the file. `others`
 * contains the file's other sections.
 */
export function convertService(lines: string, others = ""): ConvertedService {
  const indented = lines.trim().replaceAll("\n", "\n    ");
  const text = `services:\n  web:\n    image: web:1\n    ${indented}\n${others}`;
  const { stack, messages } = convertText(text);
  const service = stack.services.find(({ key }) => key === "web");
  return { service, spec: service?.spec ?? {}, messages };
}
