/** Parses a numeric user or group ID. Rejects 2^32 - 1, which the kernel reserves as an invalid ID. */
export function parseUserNumber(text: string): number | undefined {
  return /^\d{1,10}$/.test(text) && Number(text) < 2 ** 32 - 1 ? Number(text) : undefined;
}
