import { expect, test } from "vitest";
import { disconnectScript } from "./disconnect-rules.ts";

test("no connection is aborted unless an address selects it, and no other text reaches the shell", () => {
  expect(disconnectScript(["$(reboot)", ""])).not.toMatch(/ss |reboot/);
  expect(disconnectScript(["10.0.1.3", "'", "10.0.1.4"])).toContain(
    "'dst 10.0.1.3 or dst 10.0.1.4'",
  );
});
