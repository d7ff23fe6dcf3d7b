import { expect, test } from "vitest";
import { listImageNames } from "./needed.ts";

test("an image that was pulled by digest has the same name in every image store", () => {
  const [plain, tagged] = ["host:5000/app@sha256:12", "host:5000/app:1@sha256:12"];
  for (const RepoTags of [null, ["<none>:<none>"], [tagged]]) {
    for (const RepoDigests of [[plain], [tagged]])
      expect(listImageNames({ RepoTags, RepoDigests })).toEqual([plain]);
  }
});
