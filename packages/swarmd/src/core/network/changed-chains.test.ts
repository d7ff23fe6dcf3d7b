import { expect, test } from "vitest";
import { changeChains } from "./changed-chains.ts";

const aScript = (rules: readonly string[], elements = "1.2.3.4"): string => `table ip mesh
delete table ip mesh
table ip mesh {
  set here {
    type ipv4_addr
    elements = { ${elements} }
  }
  chain arriving {
    type nat hook prerouting priority dstnat; policy accept;
${rules.map((rule) => `    ${rule}\n`).join("")}  }
  chain refusing {
    drop
  }
}
`;

test("only the rules that differ are changed", () => {
  const before = aScript(["tcp dport 80 accept", "tcp dport 81 accept"]);
  expect(changeChains(before, before)).toBe("");
  expect(changeChains(before, aScript(["tcp dport 80 drop"]))).toBe(
    "flush chain ip mesh arriving\nadd rule ip mesh arriving tcp dport 80 drop\n",
  );
});

test("any other difference recreates the whole table", () => {
  const [before, after] = [aScript([]), aScript([], "1.2.3.5")];
  expect(changeChains(before, after)).toBe(after);
  expect(changeChains(undefined, before)).toBe(before);
});
