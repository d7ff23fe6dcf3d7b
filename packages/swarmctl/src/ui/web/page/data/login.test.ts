import { expect, onTestFinished, test, vi } from "vitest";

test("a logout leaves no screen for the next person to start on", async () => {
  const replaceState = vi.fn();
  onTestFinished(() => void vi.unstubAllGlobals());
  vi.stubGlobal("location", { protocol: "https:" });
  vi.stubGlobal("history", { replaceState });
  vi.stubGlobal("fetch", () => Promise.withResolvers().promise);
  const { logOut } = await import("./login.ts");
  logOut();
  expect(replaceState).toHaveBeenCalledWith(null, "", "/");
});
