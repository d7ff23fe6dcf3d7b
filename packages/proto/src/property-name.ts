/** Converts a field name to a property name: `service_id` becomes `serviceId`. */
export function toPropertyName(fieldName: string): string {
  return fieldName.replace(/_+([a-z0-9])/g, (_match, letter: string) => letter.toUpperCase());
}
