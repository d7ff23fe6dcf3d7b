// The page's first paint needs only the overview.
import { expect, test } from "vitest";
import { buildPage } from "../../scripts/build/page.ts";

const onDemand =
  /codemirror|protobufjs|react-virtual|uplot|xterm|\/gen\/|plan-dialog|screens\/(?!overview|login|not-found)/;

test("the page loads the other screens, the dialog and the large libraries on demand", async () => {
  const { outputs } = (await buildPage()).metafile;
  const files = new Set(["page/main.js"]);
  for (const file of files)
    for (const { kind, path } of outputs[file].imports)
      if (kind === "import-statement") files.add(path);
  const sources = [...files].flatMap((file) =>
    Object.entries(outputs[file].inputs).flatMap(([path, it]) => (it.bytesInOutput ? path : [])),
  );
  expect(sources).toContainEqual(expect.stringContaining("screens/overview"));
  expect(sources.filter((path) => onDemand.test(path))).toEqual([]);
}, 60_000);
