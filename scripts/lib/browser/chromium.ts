// Starts the system's Chromium. Playwright's own browsers are never downloaded.

import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { run } from "../base/run.ts";
import { environment, findProgram } from "../base/search-path.ts";

export async function launchChromium(): Promise<Browser> {
  const program = findProgram("chromium");
  if (program === undefined) throw new Error("chromium is not on the PATH: install it");
  const canIsolate = findProgram("ip") && (await run("unshare", ["--net", "true"])).status === 0;
  return await chromium.launch({
    executablePath: canIsolate ? join(import.meta.dirname, "isolated-chromium.sh") : program,
    env: environment,
    args: [
      "--disable-gpu",
      "--disable-quic",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      "--no-proxy-server",
      "--host-resolver-rules=MAP *.test 127.0.0.1, MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ],
  });
}
