import { shellQuote } from './shell-quote.js';

/**
 * Returns a command line for the cluster file of a run. Without that file, a command from a run on staging would test production.
 * @param words are already quoted for the shell
 */
export const toolCommand = ({ file }: { readonly file?: string | undefined }, ...words: readonly string[]): string =>
  ['aisbf-check', ...words, ...(file === undefined ? [] : ['--cluster', shellQuote(file)])].join(' ');
