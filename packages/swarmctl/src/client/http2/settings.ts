// The SETTINGS frame (RFC 9113 section 6.5).
import { windowBytesMax } from "./flow-window.ts";
import { Http2Error } from "./http2-error.ts";

const settingIds = { enablePush: 2, concurrentStreamsMax: 3, initialWindowBytes: 4 } as const;
const settingBytes = 6;

export interface PeerSettings {
  readonly concurrentStreamsMax?: number;
  /** The peer's initial receive window for each stream. */
  readonly initialWindowBytes?: number;
}

/** Encodes the client's settings: no server push, and the initial receive window. */
export function writeSettings(windowBytes: number): Buffer {
  const payload = Buffer.alloc(2 * settingBytes);
  payload.writeUInt16BE(settingIds.enablePush, 0);
  payload.writeUInt16BE(settingIds.initialWindowBytes, settingBytes);
  payload.writeUInt32BE(windowBytes, settingBytes + 2);
  return payload;
}

/**
 * Decodes the relevant peer settings. The maximum frame size is ignored, because this client never exceeds the default.
 */
export function readSettings(payload: Buffer): PeerSettings {
  if (payload.length % settingBytes !== 0) {
    throw new Http2Error("FRAME_SIZE_ERROR", "the SETTINGS frame is truncated");
  }
  const settings = new Map<number, number>();
  for (let at = 0; at < payload.length; at += settingBytes) {
    settings.set(payload.readUInt16BE(at), payload.readUInt32BE(at + 2));
  }
  const concurrentStreamsMax = settings.get(settingIds.concurrentStreamsMax);
  const initialWindowBytes = settings.get(settingIds.initialWindowBytes);
  if (initialWindowBytes !== undefined && initialWindowBytes > windowBytesMax) {
    throw new Http2Error("FLOW_CONTROL_ERROR", "the flow-control window is too large");
  }
  return {
    ...(concurrentStreamsMax !== undefined && { concurrentStreamsMax }),
    ...(initialWindowBytes !== undefined && { initialWindowBytes }),
  };
}
