import { expect, test } from "vitest";
import { convertService } from "../testing/convert-text.ts";

test.each([
  ["privileged: true", "privileged", "true"],
  ["devices: ['/dev/sda:/dev/disk:r', /dev/fuse]", "devices", "/dev/fuse,/dev/sda:/dev/disk:r"],
  ["devices: [example.com/fpga=0]", "devices", "example.com/fpga=0"],
  ["network_mode: none", "network-mode", "none"],
  ["pid: host", "pid", "host"],
  ["ipc: none", "ipc", "none"],
  ["cgroup: host", "cgroupns", "host"],
  ["uts: host", "uts", "host"],
  ["userns_mode: host", "userns", "host"],
])("%s sets a policy", (line, name, value) => {
  const { spec, messages } = convertService(line);
  expect([spec.annotations?.labels?.[`swarmkit.ts.${name}`], messages]).toEqual([value, []]);
});
