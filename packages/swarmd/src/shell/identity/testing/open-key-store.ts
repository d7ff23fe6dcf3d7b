import { KeyStore } from "../keys/key-store.ts";

/** Opens a key file that must exist. */
export async function openKeyStore(path: string, unlockKey?: Uint8Array): Promise<KeyStore> {
  const store = await KeyStore.open(path, unlockKey);
  if (store === undefined) throw new Error(`${path} does not exist`);
  return store;
}
