import { expect, test } from "vitest";
import { describeContainer } from "./warn-of-containers.ts";

test.each([
  { RW: true, skipsCopy: false, warning: "its move will be refused; stop the container first" },
  { RW: true, skipsCopy: true, warning: "keeps using the old copy" },
  { RW: false, skipsCopy: false, warning: "keeps using the old copy" },
])("writable: $RW, --no-copy: $skipsCopy warns $warning", ({ RW, skipsCopy, warning }) => {
  const Mounts = [{ Name: "data", Destination: "/data", RW }];
  const container = { Id: "1", Names: ["/tool"], Labels: null, Mounts };
  expect(describeContainer(container, new Set(["data"]), skipsCopy)).toContain(warning);
});
