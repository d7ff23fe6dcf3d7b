import type { HealthConfig } from "@swarmkit/proto/types";

/**
 * Whether a health check has a test type but no command. Docker 20.10 crashes when it runs such a check, which stops
 * every container on the host.
 */
export function lacksCommand({ test }: HealthConfig): boolean {
  return test.length === 1 && test[0] !== "NONE";
}
