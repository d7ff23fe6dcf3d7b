import { Server } from "@grpc/grpc-js";
import { silentLogger } from "../../base/log.ts";
import { DirectLinks } from "../direct-links.ts";
import { RemoteListener } from "../listen/remote-listener.ts";
import { aLeaf, type LeafChoice, testOrganization } from "./test-managers.ts";

export interface LinkedNode {
  readonly links: DirectLinks;
  readonly listener: RemoteListener;
  readonly address: string;
}

/** Accepts direct links on loopback until `signal` is aborted. */
export async function startLinkedNode(
  choice: LeafChoice,
  signal: AbortSignal,
): Promise<LinkedNode> {
  const identity = { ...aLeaf(choice), organization: testOrganization };
  const links = new DirectLinks(() => identity);
  const grpc = new Server();
  const listener = new RemoteListener(grpc, identity, silentLogger, grpc, links);
  const port = await listener.listen("127.0.0.1", 0);
  listener.serve();
  signal.addEventListener("abort", () => {
    listener.close();
    grpc.forceShutdown();
  });
  return { links, listener, address: `127.0.0.1:${port}` };
}
