// Compares the platforms of images and nodes.
import type { Platform } from "@swarmkit/proto/types";

/** An empty architecture or OS in the image's platform matches any node. */
export function isPlatform(wanted: Platform, actual: Platform): boolean {
  const [image, node] = [toArchitecture(wanted.architecture), toArchitecture(actual.architecture)];
  const isArchitecture = image === "" || image === node || (image === "386" && node === "amd64");
  return isArchitecture && (wanted.os === "" || wanted.os === actual.os);
}

/**
 * Normalizes architecture names, which differ between kernels and images. A MIPS kernel does not report its byte order.
 */
export function toArchitecture(name: string): string {
  if (name === "x86_64") return "amd64";
  if (name === "aarch64") return "arm64";
  if (name === "loongarch64") return "loong64";
  if (name === "mips64le" || name === "mipsle") return name.slice(0, -2);
  return /^i[3-6]86$/.test(name) ? "386" : name;
}
