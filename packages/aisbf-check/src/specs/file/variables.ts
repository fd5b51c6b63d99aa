const VARIABLE = /\{\{\s*([A-Za-z_]\w*)\s*\}\}/g;
const ONLY_VARIABLE = new RegExp(`^${VARIABLE.source}$`);

export const VARIABLE_NAME = /^[A-Za-z_]\w*$/;

/** These built-in variables get their values only when the test runs. */
export const RUN_VARIABLES: readonly string[] = ['username', 'unique', 'node', 'cachePrefix', 'responsePrefix'];

export type Bindings = ReadonlyMap<string, unknown>;

export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const variablesIn = (text: string): readonly string[] => [...text.matchAll(VARIABLE)].map(([, name = '']) => name);

/** Replaces every variable with a placeholder, so that the syntax around the variables can be checked before the run. */
export const withVariablePlaceholders = (text: string, standIn = 'x'): string => text.replace(VARIABLE, standIn);

/** Fills in the bound variables, and leaves all others as they are. */
export const fillText = (text: string, bindings: Bindings): string =>
  text.replace(VARIABLE, (written, name: string) => {
    if (!bindings.has(name)) return written;
    const value = bindings.get(name);
    return typeof value === 'string' ? value : JSON.stringify(value);
  });

/** Fills in keys and values at any depth. A string that is only a variable takes the type of that variable's value. */
export function fillValue(value: unknown, bindings: Bindings): unknown {
  if (typeof value === 'string') {
    const name = ONLY_VARIABLE.exec(value)?.[1];
    return name !== undefined && bindings.has(name) ? bindings.get(name) : fillText(value, bindings);
  }
  if (Array.isArray(value)) return value.map((item) => fillValue(item, bindings));
  if (!isMap(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [fillText(key, bindings), fillValue(item, bindings)]));
}
