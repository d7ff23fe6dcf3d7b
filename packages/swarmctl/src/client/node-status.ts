// Reads a node's status from swarmd. Only managers have a control socket, but every node has a status socket next to
// that path.
import { connect } from "node:net";

export interface NodeStatus {
  readonly state: "joining" | "worker" | "manager";
  /** `host:port`. */
  readonly managers: readonly string[];
  /** Undefined until the node has joined a swarm. */
  readonly nodeId?: string;
  /** Whether the node has a session with a manager. Undefined if swarmd does not report it. */
  readonly isRegistered?: boolean;
  /** The data path address, if the node exchanges unencrypted overlay traffic. */
  readonly plaintextAddress?: string;
}

/** Short, because the status only adds detail to an error and must not delay it. */
const timeoutMs = 1000;
const bytesMax = 64 * 1024;

/** Returns undefined if swarmd does not respond or does not report a status. */
export async function readNodeStatus(controlSocket: string): Promise<NodeStatus | undefined> {
  return toStatus(await readJson(`${controlSocket}.status`));
}

function toStatus(value: unknown): NodeStatus | undefined {
  if (typeof value !== "object" || value === null || !("state" in value)) return undefined;
  const { state } = value;
  if (state !== "joining" && state !== "worker" && state !== "manager") return undefined;
  const managers = "managers" in value && Array.isArray(value.managers) ? value.managers : [];
  const nodeId = "nodeId" in value && typeof value.nodeId === "string" ? value.nodeId : undefined;
  const isRegistered = "isRegistered" in value ? value.isRegistered : undefined;
  const plaintextAddress = "plaintextAddress" in value ? value.plaintextAddress : undefined;
  return {
    state,
    managers: managers.filter((manager) => typeof manager === "string"),
    ...(nodeId === undefined ? {} : { nodeId }),
    ...(typeof isRegistered === "boolean" && { isRegistered }),
    ...(typeof plaintextAddress === "string" && { plaintextAddress }),
  };
}

/**
 * Resolves as soon as the JSON is complete, because waiting for the close is slow over SSH. Undefined if the data is
 * not JSON.
 */
function readJson(path: string): Promise<unknown> {
  return new Promise((resolve) => {
    let text = "";
    const socket = connect(path);
    const finish = (value?: unknown): void => {
      socket.destroy();
      resolve(value);
    };
    socket.setTimeout(timeoutMs, () => finish());
    socket.setEncoding("utf8");
    socket.on("data", (piece: string) => {
      text += piece;
      const value = tryParse(text);
      if (value !== undefined || text.length > bytesMax) finish(value);
    });
    socket.once("error", () => finish());
    socket.once("end", () => finish());
  });
}

function tryParse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
