import { expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

const mebibyte = 2 ** 20;

test.each([
  ["", {}],
  [
    "deploy: {resources: {limits: {cpus: '0.5', memory: 64m}, reservations: {memory: 32m}}}",
    {
      limits: { nanoCpus: 500_000_000, memoryBytes: 64 * mebibyte },
      reservations: { nanoCpus: 0, memoryBytes: 32 * mebibyte, generic: [] },
    },
  ],
  [
    "cpus: 1.5\nmem_limit: 1.5g\nmem_reservation: 1m",
    {
      limits: { nanoCpus: 1_500_000_000, memoryBytes: 1536 * mebibyte },
      reservations: { nanoCpus: 0, memoryBytes: mebibyte, generic: [] },
    },
  ],
  ["cpu_quota: 50000", { limits: { nanoCpus: 500_000_000, memoryBytes: 0 } }],
  ["cpu_quota: 50000\ncpu_period: 25000", { limits: { nanoCpus: 2_000_000_000, memoryBytes: 0 } }],
  // Files count memory and swap together, the swarm each alone.
  [
    "mem_limit: 1m\nmemswap_limit: 3m\nmem_swappiness: 0",
    {
      limits: { nanoCpus: 0, memoryBytes: mebibyte },
      swapBytes: { value: 2 * mebibyte },
      memorySwappiness: { value: 0 },
    },
  ],
  [
    "mem_limit: 1m\nmemswap_limit: -1",
    { limits: { nanoCpus: 0, memoryBytes: mebibyte }, swapBytes: { value: -1 } },
  ],
  // As engines have it, 0 leaves swap to them, and does not forbid it.
  ["mem_limit: 1m\nmemswap_limit: 0", { limits: { nanoCpus: 0, memoryBytes: mebibyte } }],
])("%s", (lines, resources) => {
  const { spec, messages } = convertService(lines);
  expect(messages).toEqual([]);
  expect(spec.task?.resources).toEqual(resources);
});

test.each([
  ["deploy: {resources: {limits: {pids: 50}}}", 50],
  ["pids_limit: 50", 50],
  ["pids_limit: -1", 0],
])("PID limit: %s", (lines, pidsLimit) => {
  expect(convertService(lines).spec.task?.container).toMatchObject({ pidsLimit });
});

const device = (request: string) => `deploy: {resources: {reservations: {devices: [${request}]}}}`;

test.each([
  [
    "deploy: {resources: {reservations: {generic_resources: [{discrete_resource_spec: {kind: ssd, value: 2}}]}}}",
    { kind: "ssd", value: 2 },
  ],
  ["gpus: [{count: 2}]", { kind: "gpu", value: 2 }],
  [device("{capabilities: [gpu], count: 1}"), { kind: "gpu", value: 1 }],
  [device("{capabilities: [tpu], count: 1}"), { kind: "tpu", value: 1 }],
])("generic resources: %s", (lines, discreteResourceSpec) => {
  const { spec, messages } = convertService(lines);
  expect(messages).toEqual([]);
  expect(spec.task?.resources?.reservations?.generic).toEqual([{ discreteResourceSpec }]);
});

test.each([
  ["gpus: all", "nvidia.com/gpu=all"],
  [device("{capabilities: [gpu], device_ids: ['0']}"), "nvidia.com/gpu=0"],
  [device("{driver: cdi, capabilities: [gpu], device_ids: [amd.com/gpu=1]}"), "amd.com/gpu=1"],
])("%s shares a device instead of reserving one", (lines, name) => {
  const { spec, messages } = convertService(lines);
  expect(messages).toEqual([]);
  expect(spec.annotations?.labels?.["swarmkit.ts.devices"]).toBe(name);
  expect(spec.task?.resources?.reservations?.generic ?? []).toEqual([]);
});
