// Endpoints that only a single engine supports. Each error names the alternative.
import { ApiProblem } from "../http/api-problem.ts";
import type { Route } from "../http/route.ts";

const images = "a swarm cannot build images; build on an engine and push to a registry";
const archives =
  "a swarm pulls its images from a registry; push the image there, or use each node's engine directly";
const plugins = "plugins are managed per engine; connect to the node's engine directly";
const sockets = "attach over WebSocket is not supported";

const refusals: readonly (readonly [Route["method"], path: string, reason: string])[] = [
  ["POST", "/build", images],
  ["POST", "/session", images],
  ["POST", "/grpc", images],
  ["POST", "/commit", images],
  ["GET", "/images/get", archives],
  ["GET", "/images/{id...}/get", archives],
  ["POST", "/images/load", archives],
  ["POST", "/images/{id...}/push", archives],
  ["GET", "/images/search", "a swarm cannot search registries; connect to an engine directly"],
  ["GET", "/containers/{id...}/attach/ws", sockets],
  ["GET", "/plugins", plugins],
  ["POST", "/plugins/{any...}", plugins],
  ["DELETE", "/plugins/{any...}", plugins],
];

export function refusalRoutes(): readonly Route[] {
  return refusals.map(([method, path, reason]) => ({
    method,
    path,
    answer: () => {
      throw new ApiProblem(501, reason);
    },
  }));
}
