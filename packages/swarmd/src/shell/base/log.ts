import { destination, pino } from "pino";

/** Structured fields of a log entry, such as IDs, names and numbers. Must not contain secrets. */
export type LogFields = Readonly<Record<string, unknown>>;

/** In increasing order of severity. */
export type LogLevel = "debug" | "info" | "warn" | "error";

/** The shell's logger. The core does not log; it returns values instead. */
export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}

/** A logger that discards everything, for tests. */
export const silentLogger: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

/** Writes JSON lines to stderr, synchronously so that the last line before an exit is not lost. */
export function createLogger(options: { readonly level: LogLevel }): Logger {
  const sink = pino(
    {
      level: options.level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      serializers: { error: pino.stdSerializers.err, cause: pino.stdSerializers.err },
      formatters: { level: (label) => ({ level: label }) },
    },
    destination({ dest: 2, sync: true }),
  );
  return {
    debug: (message, fields) => sink.debug(fields ?? {}, message),
    info: (message, fields) => sink.info(fields ?? {}, message),
    warn: (message, fields) => sink.warn(fields ?? {}, message),
    error: (message, fields) => sink.error(fields ?? {}, message),
  };
}
