// The files that scripts/build.ts writes beside swarmctl's bundle.

export const templatesName = "swarmctl-templates.mjs";

export const programParts: readonly string[] = [
  "swarmctl-login.mjs",
  "swarmctl-ui.mjs",
  "swarmctl-web.mjs",
  templatesName,
];
