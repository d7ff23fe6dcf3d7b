/** Whether a plugin name matches `wanted`. The engine names a managed plugin `NAME:latest` if no tag was given. */
export function isPluginNamed(name: string, wanted: string): boolean {
  return name === wanted || name === `${wanted}:latest`;
}
