import { resolve } from 'node:path';
import { withForwardSlashes } from '../model/paths.js';

/** Returns the absolute path as Vite and Vitest write it. On Windows that has forward slashes and a capital drive letter. */
export const vitePath = (path: string): string => withForwardSlashes(resolve(path)).replace(/^[a-z]:/, (drive) => drive.toUpperCase());
