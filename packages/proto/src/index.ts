export type { Rpcs, Services } from "../gen/services.ts";
export { services } from "../gen/services.ts";
export type * from "../gen/types.ts";
export { ByteQueue } from "./bulk/byte-queue.ts";
export { type Codec, getCodec } from "./codec.ts";
export { enumName, enumNumber, enumNumbers, taskStateNumber } from "./enums.ts";
export { DecodeError, EncodeError, HpackError } from "./errors.ts";
export { encodeFrame, FrameDecoder, FrameError } from "./frames.ts";
export {
  decodeHpackString,
  encodeHpackString,
  type HpackField,
  readHpackField,
} from "./hpack.ts";
export type { Authorization, Method } from "./method.ts";
export {
  type RpcName,
  type RpcRequest,
  type RpcResponse,
  rpcs,
  type ServerStreamingRpc,
  type UnaryRpc,
} from "./rpcs.ts";
export {
  type GrpcMethod,
  type GrpcServiceDefinition,
  grpcServiceDefinition,
} from "./services.ts";
export { forgetIdleMessages, idleMessagesMs } from "./shared-messages.ts";
