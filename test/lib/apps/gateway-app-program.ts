// The application behind the gateway in tests. It runs in a container, and finishes its requests when it is stopped.
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocketServer } from "ws";

let waiting: ServerResponse | undefined;

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.url === "/stream") {
    // The response ends only once the client has acted on its first part.
    waiting = response;
    response.write("first\n");
    return;
  }
  if (request.url?.endsWith("/502")) {
    response.writeHead(502).write("chunked ");
    return void response.end("error");
  }
  if (request.url?.endsWith("/close")) response.setHeader("connection", "close");
  if (request.url?.includes("/slow")) await sleep(1000);
  if (request.url === "/finish") waiting?.end("last\n");
  if (request.method !== "PUT") {
    response.end(`${process.env["NAME"]} ${request.headers["x-forwarded-for"]}`);
    return;
  }
  const hash = createHash("sha256");
  await once(
    request.on("data", (chunk) => hash.update(chunk)),
    "end",
  );
  response.end(hash.digest("hex"));
}

const server = createServer(answer).listen(8080);
new WebSocketServer({ server }).on("connection", (socket) =>
  socket.on("message", (data) => socket.send(data)),
);

// Any gRPC method echoes its messages.
createHttp2Server()
  .on("stream", (stream) => {
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).pipe(stream);
  })
  .listen(8081);

process.on("SIGTERM", () => server.close(() => process.exit(0)));
