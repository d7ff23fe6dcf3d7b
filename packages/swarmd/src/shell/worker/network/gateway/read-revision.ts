import { get } from "node:http";
import { revisionHeader, revisionHost } from "../../../../core/gateway/proxy-config.ts";

const timeoutMs = 1000;

/** Asks the local proxy which configuration it serves. `closed` means that nothing listens on its port. */
export function readRevision(port: number): Promise<string | "closed" | undefined> {
  const options = {
    host: "127.0.0.1",
    port,
    agent: false,
    headers: { host: revisionHost },
    signal: AbortSignal.timeout(timeoutMs),
  };
  return new Promise((resolve) => {
    get(options, (response) => {
      response.destroy();
      resolve(response.headers[revisionHeader]?.toString());
    }).on("error", ({ code }: NodeJS.ErrnoException) =>
      resolve(code === "ECONNREFUSED" ? "closed" : undefined),
    );
  });
}
