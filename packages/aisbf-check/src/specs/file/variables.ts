import { isMap } from '../../model/json-value.js';

const VARIABLE = /\{\{\s*([A-Za-z_]\w*)\s*\}\}/g;
const ONLY_VARIABLE = new RegExp(`^${VARIABLE.source}$`);

export const VARIABLE_NAME = /^[A-Za-z_]\w*$/;

/** These built-in variables get their values only when the test runs. */
export const RUN_VARIABLES: readonly string[] = ['username', 'unique', 'node', 'cachePrefix', 'responsePrefix'];

/** The value of a variable of `each`, and the same with its numbers and booleans as the texts that were typed. */
export interface Binding {
  readonly value: unknown;
  readonly asTyped: unknown;
}

export type Bindings = ReadonlyMap<string, Binding>;

export const variablesIn = (text: string): readonly string[] => [...text.matchAll(VARIABLE)].map(([, name = '']) => name);

/** Returns the name of the variable that is the whole text. */
export const soleVariableIn = (text: string): string | undefined => ONLY_VARIABLE.exec(text)?.[1];

/** Returns a template that stands for exactly this text. */
export const escapeVariables = (text: string): string => text.replace(VARIABLE, (written) => `{{lbraces}}${written.slice(2)}`);

/** Replaces every variable with a placeholder, so that the syntax around the variables can be checked before the run. */
export const withVariablePlaceholders = (text: string, placeholder = 'x'): string => text.replace(VARIABLE, placeholder);

/** Fills in the bound variables, and leaves all others as they are. */
export const fillText = (text: string, bindings: Bindings): string =>
  text.replace(VARIABLE, (written, name: string) => {
    const binding = bindings.get(name);
    if (binding === undefined) return written;
    return typeof binding.asTyped === 'string' ? binding.asTyped : JSON.stringify(binding.value);
  });

/** Fills in keys and values at any depth. A string that is only a variable takes the type of that variable's value. */
export function fillValue(value: unknown, bindings: Bindings, form: keyof Binding = 'value'): unknown {
  if (typeof value === 'string') {
    const binding = bindings.get(soleVariableIn(value) ?? '');
    return binding === undefined ? fillText(value, bindings) : binding[form];
  }
  if (Array.isArray(value)) return value.map((item) => fillValue(item, bindings, form));
  if (!isMap(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [fillText(key, bindings), fillValue(item, bindings, form)]));
}
