// The start dependencies between services, in runs that use them.

/**
 * The dependency label of each service. Includes a cycle and a dependency on a missing service. Services that must make
 * progress never depend on one that may be unschedulable.
 */
export const needs: Readonly<Record<string, string>> = {
  "service-1": "database=healthy",
  "service-2": "service-1=started nobody=healthy",
  hungry: "service-2=healthy library=started",
  library: "hungry=healthy",
  everywhere: "batch=completed",
  sweep: "batch=completed",
  picky: "everywhere=healthy sweep=started",
  "start-first": "batch=healthy",
};
