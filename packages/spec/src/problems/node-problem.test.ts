import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { reportedLabels } from "../labels.ts";
import { findNodeProblem } from "./node-problem.ts";

test.each(["REACHABLE", "UNREACHABLE"])(
  "a manager that is %s reports its full disk first",
  (reachability) => {
    const node = getCodec("Node").create({
      id: "a",
      spec: { membership: "ACCEPTED" },
      status: { state: "READY" },
      managerStatus: { reachability },
      description: { engine: { labels: { [reportedLabels.pressure]: "disk" } } },
    });
    expect(findNodeProblem(node).reasons[0].why).toBe("it is low on disk space");
  },
);
