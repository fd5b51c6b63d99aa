import { relative, resolve, sep } from 'node:path';

/**
 * Returns a path as it is printed and stored. Windows accepts forward slashes too, and with them a plain path needs no quotes and is found
 * on other systems. On those, a backslash is part of a file's name, and stays.
 */
export const withForwardSlashes = (path: string, separator: string = sep): string => path.replaceAll(separator, '/');

/** Returns the path as messages and records show it: relative to the working directory, with forward slashes. */
export const displayPath = (path: string, cwd: string): string => withForwardSlashes(relative(cwd, resolve(cwd, path)));
