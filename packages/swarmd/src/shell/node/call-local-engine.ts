// Sends a request of the Docker API to this host's engine, which needs no manager.
import { messageOf } from "../base/message-of.ts";
import { ApiProblem } from "../docker-api/http/api-problem.ts";
import type { EngineCall, EngineReply } from "../manager/api/engine-api.ts";
import { EngineConnection } from "../worker/agent/engine-connection.ts";

/** Resolves when the response headers arrive. Aborting the signal closes the connection. */
export async function callLocalEngine(
  socketPath: string,
  { body, headers, method, path }: EngineCall,
  signal: AbortSignal,
): Promise<EngineReply> {
  const texts = Object.entries(headers).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, [value].flat().join(", ")] as const],
  );
  const head = { method, headers: Object.fromEntries(texts) };
  const connection = new EngineConnection(socketPath, head, path, signal);
  // A failure also ends the response, or means that the client has disconnected.
  send(connection, body).catch(() => undefined);
  try {
    const response = await connection.response;
    return { status: response.status, headers: response.headers, body: response.output };
  } catch (error) {
    throw new ApiProblem(503, `this node's Docker Engine is not responding: ${messageOf(error)}`);
  }
}

async function send(connection: EngineConnection, body: EngineCall["body"]): Promise<void> {
  for await (const chunk of body ?? []) await connection.write(chunk);
  await connection.end();
}
