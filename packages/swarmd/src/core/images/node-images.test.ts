import { toEngineImage, toPushedReference } from "@swarmkit/spec/images";
import { expect, test } from "vitest";
import { aCluster, aService, aTask, testEpoch } from "../../testing/builders.ts";
import { createLedStore } from "../../testing/led-store.ts";
import { createPrng } from "../lib/prng.ts";
import { findUnneededImages } from "./node-images.ts";
import { recordImage } from "./pushed-images.ts";

const uses = [
  "none",
  "finished task",
  "starting task",
  "service",
  "announced",
  "rollback",
] as const;

test("an image is unneeded if nothing would run it, the swarm can serve it, and collection is on", () => {
  for (let seed = 0; seed < 40; seed++) {
    const prng = createPrng(seed);
    const isKept = seed % 10 === 0;
    const images = [..."0123456789"].map((id) => {
      const digest = `sha256:${id.repeat(64)}`;
      const isPushed = prng() < 0.5;
      const source = isPushed ? toPushedReference("web:1", digest) : `web:1@${digest}`;
      const names = [isPushed ? toEngineImage(source) : `docker.io/library/web@${digest}`];
      const use = uses[Math.floor(prng() * uses.length)];
      return { id, digest, source, names, use, isPushed, isLost: isPushed && prng() < 0.3 };
    });
    const { store } = createLedStore((transaction) => {
      const labels = { "swarmkit.ts.keep-images": String(isKept) };
      transaction.create(
        "cluster",
        aCluster({ spec: { annotations: { name: "default", labels } } }),
      );
      for (const { digest, id, isLost, source, use } of images) {
        const task = { container: { image: source } };
        const annotations = { name: `s${id}` };
        const state = use === "finished task" ? "COMPLETE" : "PREPARING";
        if (use?.endsWith("task"))
          transaction.create("task", aTask({ id, spec: task, status: { state } }));
        if (use === "service")
          transaction.create("service", aService({ id, spec: { annotations, task } }));
        if (use === "rollback")
          transaction.create(
            "service",
            aService({ id, spec: { annotations }, previousSpec: { task } }),
          );
        const platform = { os: "linux", architecture: "amd64" };
        if (!isLost)
          recordImage(
            transaction,
            { name: "web:1", digest, blobs: [{ digest, size: 1 }], platform },
            testEpoch,
          );
      }
    });
    const value = images
      .filter(
        ({ isLost, use }) => !isKept && !isLost && (use === "none" || use === "finished task"),
      )
      .map(({ digest, id, isPushed }) => ({ id, blobs: isPushed ? [digest] : [] }));
    const announced = images
      .filter(({ use }) => use === "announced")
      .map(({ source }) => aTask({ spec: { container: { image: source } } }).spec);
    expect(findUnneededImages({ images }, store.view(), announced), `seed ${seed}`).toEqual({
      ok: true,
      value,
    });
  }
});

test("a request is bounded", () => {
  const view = createLedStore(() => undefined).store.view();
  const image = { id: "a", source: "", names: [] };
  for (const images of [Array(1001).fill(image), [{ ...image, names: Array(17).fill("web") }]])
    expect(findUnneededImages({ images }, view)).toMatchObject({ code: "invalid-argument" });
});
