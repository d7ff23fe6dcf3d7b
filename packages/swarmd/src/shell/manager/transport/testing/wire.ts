import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

/** A TCP proxy that can silently drop all traffic. */
export class Wire {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #isFrozen = false;

  /** Creates a proxy to `address`. Clients connect to the proxy's own address. */
  static async to(address: string): Promise<Wire> {
    const wire = new Wire(address);
    wire.#server.listen(0, "127.0.0.1");
    await once(wire.#server, "listening");
    return wire;
  }

  private constructor(address: string) {
    const [host, port] = address.split(":");
    this.#server = createServer({ allowHalfOpen: true }, (near) => {
      const far = connect({ host: host ?? "", port: Number(port), allowHalfOpen: true });
      this.#join(near, far);
      this.#join(far, near);
    });
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  freeze(): void {
    this.#isFrozen = true;
  }

  /** Resumes forwarding. Data sent in the meantime is lost, and its connections are broken. */
  thaw(): void {
    this.#isFrozen = false;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #join(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.on("data", (chunk) => {
      if (!this.#isFrozen) to.write(chunk);
    });
    from.on("end", () => {
      if (!this.#isFrozen) to.end();
    });
    from.on("error", () => undefined);
    from.on("close", () => {
      this.#sockets.delete(from);
      to.destroy();
    });
  }
}
