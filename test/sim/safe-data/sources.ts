// Compares the volume names and host paths that replicas mount.

export function overlaps(one: string, other: string): boolean {
  return one !== "" && other !== "" && (isBelow(one, other) || isBelow(other, one));
}

export function isBelow(path: string, parent: string): boolean {
  return `${path}/`.startsWith(`${parent}/`);
}
