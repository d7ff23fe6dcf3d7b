import type { Task } from "@swarmkit/proto/types";
import { listMembers } from "@swarmkit/spec/pods";
import { privilegedPolicy, readTaskPolicy } from "@swarmkit/spec/policies";

/** Whether a container or hook of the task may change the routes and the firewall in its namespace, as a VPN client does. */
export function isNetAdmin({ spec }: Pick<Task, "spec">): boolean {
  return listMembers(spec).some(
    ({ spec: { container } }) =>
      container !== undefined &&
      (container.capabilityAdd.some((name) => /^(CAP_)?(NET_ADMIN|SYS_ADMIN|ALL)$/i.test(name)) ||
        readTaskPolicy(privilegedPolicy, container)),
  );
}
