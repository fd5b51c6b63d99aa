import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../model/package-info.js';

/** This file lists the vocabulary of AISBF, MySQL, Redis and their errors. It must hold no name from a real cluster. */
const AISBF_WORDS_FILE = 'data/aisbf-words.txt';

/**
 * Returns the words that an anonymised run record may keep, in lower case. The list is fixed, so that rewording a page cannot change
 * what an export hides.
 * @example It has `insufficient` and `maxclients`, which occur in error messages, but not `bob`.
 */
export const publicWords = (): ReadonlySet<string> =>
  new Set(readFileSync(join(packageFolder(), AISBF_WORDS_FILE), 'utf8').match(/\p{L}+/gu));
