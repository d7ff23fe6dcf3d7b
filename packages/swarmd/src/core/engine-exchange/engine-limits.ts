// Limits on proxied engine requests, shared by managers and nodes.

/** Maximum number of concurrent proxied requests to one node's engine. */
export const exchangesPerNodeMax = 100;

/** Maximum number of forwarded connections to one node's tasks, in addition to those requests. */
export const forwardsPerNodeMax = 200;

/** Maximum size of a body chunk sent as one message, in bytes. */
export const pieceBytesMax: number = 32 * 1024;

/** Maximum combined length of a request's path and headers, in characters. */
export const headCharactersMax: number = 64 * 1024;
