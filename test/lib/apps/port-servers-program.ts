// TCP servers for the port-forward tests, to run in a task's network namespace. The argument is the task's own address.
import { createHash } from "node:crypto";
import { createServer, type Socket } from "node:net";

function serve(port: number, host: string, handle: (socket: Socket) => void): Promise<void> {
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    handle(socket.on("error", () => undefined)),
  );
  return new Promise((resolve) => server.listen(port, host, resolve));
}

function digest(socket: Socket, done: (result: string) => void): void {
  const hash = createHash("sha256");
  socket.on("data", (chunk: Buffer) => hash.update(chunk));
  socket.once("end", () => done(hash.digest("hex")));
  socket.once("error", () => done("reset"));
}

let upload = Promise.withResolvers<string>();
await Promise.all([
  // Responds only after the client has half-closed.
  serve(7001, "127.0.0.1", (socket) => digest(socket, (result) => socket.end(result))),
  // Speaks first and half-closes, and then reads.
  serve(7002, "127.0.0.1", (socket) => {
    upload = Promise.withResolvers();
    digest(socket.end("hello"), upload.resolve);
  }),
  // The same, but echoes.
  serve(7006, "127.0.0.1", (socket) => {
    upload = Promise.withResolvers();
    digest(socket.pipe(socket), upload.resolve);
  }),
  // Reports how the last upload to port 7002 or 7006 has ended.
  serve(7003, process.argv[2] ?? "", (socket) => void upload.promise.then((it) => socket.end(it))),
  serve(7004, "127.0.0.1", (socket) => socket.pipe(socket)),
  serve(7005, "127.0.0.1", (socket) => socket.once("data", () => socket.resetAndDestroy())),
]);
process.stdout.write("listening\n");
