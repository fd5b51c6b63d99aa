// A structured clone drops private fields, so a secret passes between our processes as a pair of name and value.
import { cloneDeepWith, isPlainObject } from 'es-toolkit';
import { Secret } from '../model/secret.js';

const SECRET_KEY = '__aisbfCheckSecret';

/** Only lists and plain objects hold secrets, so other values are not copied. */
const replaceDeep = <T>(value: T, replace: (part: unknown) => unknown): T =>
  cloneDeepWith(value, (part: unknown) => replace(part) ?? (Array.isArray(part) || isPlainObject(part) ? undefined : part));

export const packSecrets = <T>(value: T): T =>
  replaceDeep(value, (part) => (part instanceof Secret ? { [SECRET_KEY]: [part.name, part.reveal()] } : undefined));

export const unpackSecrets = <T>(value: T): T =>
  replaceDeep(value, (part) =>
    isPlainObject(part) && SECRET_KEY in part ? new Secret(part[SECRET_KEY][0], part[SECRET_KEY][1]) : undefined,
  );
