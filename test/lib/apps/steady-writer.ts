import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";

export interface Writes {
  /** The values that the database has acknowledged. */
  readonly rows: readonly string[];
  readonly errors: string;
}

/** Inserts five rows per second into the table `writes`, without retries. Returns the function that stops it. */
export function startWriter(
  [program = "", ...words]: readonly string[],
  connection: "kept" | "new",
): () => Promise<Writes> {
  const psql = spawn(program, words);
  const output = Promise.all([text(psql.stdout), text(psql.stderr)]);
  const insert = "INSERT INTO writes VALUES (gen_random_uuid()) RETURNING id;\n";
  const script = connection === "new" ? `\\connect\n${insert}` : insert;
  const timer = setInterval(() => psql.stdin.write(script), 200);
  // psql exits when it loses its connection, and prints why.
  psql.stdin.on("error", () => clearInterval(timer));
  return async () => {
    clearInterval(timer);
    psql.stdin.end();
    const [rows, errors] = await output;
    return { rows: rows.match(/.+/g) ?? [], errors };
  };
}
