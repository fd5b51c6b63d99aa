type DefinedFields<T> = { [Key in keyof T]?: Exclude<T[Key], undefined> };

/** Returns a copy without the fields that are undefined, so that spreading it neither adds a key nor overwrites a value. */
export function omitUndefined<T extends object>(fields: T): DefinedFields<T>;
export function omitUndefined(fields: Record<string, unknown>): Record<string, unknown> {
  const defined: Record<string, unknown> = {};
  for (const key in fields) {
    if (fields[key] !== undefined) defined[key] = fields[key];
  }
  return defined;
}
