// Which password a repository gets if `backup enable` names none.
import { expect, test } from "vitest";
import { disableBackups } from "../../packages/swarmd/src/core/backups/repository.ts";
import { RepositoryApi } from "../../packages/swarmd/src/shell/manager/backups/repository-api.ts";
import { ControlCaller } from "../../packages/swarmd/src/testing/control-caller.ts";

function open() {
  const caller = new ControlCaller();
  const passwords = new Map<string, string>();
  async function* runRestic({ words }, { RESTIC_REPOSITORY: location, RESTIC_PASSWORD: password }) {
    if (words.includes("init") && passwords.has(location))
      throw new Error("config file already exists");
    if (words.includes("init")) passwords.set(location, password);
    if (words.includes("cat") && passwords.get(location) !== password)
      throw new Error("wrong password or no key found");
    yield Buffer.from("{}");
  }
  const store = { view: () => caller.store.view(), write: async (change) => caller.write(change) };
  const api = new RepositoryApi({
    store,
    runRestic,
    paths: { restic: "/unused" },
    wallNow: () => 1,
  });
  return {
    disable: () => caller.write((tx) => disableBackups({}, tx)),
    async enable(location: string, password?: string): Promise<string> {
      const variables = {
        RESTIC_REPOSITORY: location,
        ...(password && { RESTIC_PASSWORD: password }),
      };
      const kit = await api.enable({ variables }, new AbortController().signal, "");
      return kit.variables.RESTIC_PASSWORD;
    },
  };
}

test.each([
  ["/b", false],
  ["/b", true],
  ["/c", false],
  ["/c", true],
])("the password given for /b applies to %s (after disabling: %s)", async (location, disables) => {
  const { disable, enable } = open();
  await enable("/a");
  await enable("/b", "second");
  if (disables) disable();
  expect(await enable(location)).toBe("second");
});

test("earlier repositories still open, but no new one gets their passwords", async () => {
  const { enable } = open();
  const generated = await enable("/a");
  await enable("/b", "second");
  await enable("/c", "third");
  expect(await enable("/a")).toBe(generated);
  expect(await enable("/d")).toBe("third");
  await enable("/b", "second");
  expect(await enable("/e")).toBe("third");
});

test("a wrong password is neither replaced nor remembered", async () => {
  const { enable } = open();
  const generated = await enable("/a");
  await expect(enable("/a", "mistyped")).rejects.toThrow("no key found");
  expect(await enable("/b")).toBe(generated);
});

test("a repository that no password opens is taken for another swarm's", async () => {
  const { enable } = open();
  await enable("/a", "first");
  await enable("/b", "second");
  await expect(enable("/a")).rejects.toThrow(/another swarm .*no key found.*up --local --restore/);
});
