/** IDs received from a manager are used as file names. */
const fileNamePattern = /^[0-9A-Za-z][0-9A-Za-z_.-]{0,127}$/;

/** Whether an ID is safe to use as a file name. */
export function isFileName(id: string): boolean {
  return fileNamePattern.test(id);
}
