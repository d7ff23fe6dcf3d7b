import { CliError } from "../base/errors.ts";
import { type AnyCommand, defineCommand } from "../cli/command/define-command.ts";
import { parseNumberWithin } from "../cli/parse/whole-number.ts";
import { readOnlyFlag, withSession } from "./with-session.ts";

interface Flags {
  readonly port: number;
  readonly readOnly: boolean;
}

const listenErrors: Readonly<Record<string, string>> = {
  EADDRINUSE: "the port is already in use",
  EACCES: "permission denied",
};

export const webCommand: AnyCommand = defineCommand<Flags>({
  summary: "Serve a web UI for the swarm on localhost",
  flags: {
    port: {
      kind: "value",
      short: "p",
      placeholder: "port",
      summary: "port to listen on at 127.0.0.1 (default: a free port)",
      parse: parseNumberWithin(0, 65_535),
    },
    readOnly: readOnlyFlag,
  },
  async run(context, { flags: { port = 0, readOnly = false } }) {
    const onListening = (url: string): void => {
      context.write(`${url}\n`);
      const access = readOnly ? "read access to" : "full control of";
      context.tell(
        `Open this URL in a browser. Keep it private: it gives ${access} the swarm.\nPress Ctrl-C to stop.\n`,
      );
    };
    await withSession(context, readOnly, (options) =>
      context.serveWeb({ ...options, port, onListening }).catch((error: NodeJS.ErrnoException) => {
        if (error.syscall !== "listen") throw error;
        throw new CliError("failed", {
          what: `cannot listen on 127.0.0.1:${port}`,
          why: listenErrors[error.code ?? ""] ?? error.message,
          remedy: "choose another --port, or omit it to use a free one",
        });
      }),
    );
  },
});
