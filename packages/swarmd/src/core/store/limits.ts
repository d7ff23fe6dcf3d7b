/** The number of changes after which a batch starts a new Raft entry, as in SwarmKit. */
export const changesPerTransactionMax = 200;

/** The number of changes at which a batch is full. Writing them takes about 50 ms. */
export const batchChangesMax = 2000;

/** The maximum size of an entry (an encoded `InternalRaftRequest`) that SwarmKit peers accept. */
export const transactionBytesMax: number = 1.5 * 1024 * 1024;

/** The size at which a batch starts a new entry: three quarters of the maximum. */
export const batchBytesMax: number = transactionBytesMax * 0.75;

/** Maximum encoded size of an entry's request ID: a tag and a 64-bit varint. */
export const requestIdBytesMax = 11;

/** Maximum framing overhead per action: a tag and a length of up to 21 bits. */
export const actionFramingBytesMax = 4;

/** Maximum number of dropped updates kept until they are collected. */
export const droppedUpdatesMax = 100;
