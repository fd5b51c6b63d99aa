import { NOBODY, type Spec } from '../../model/spec.js';
import type { SpecSource } from './spec-source.js';

/** A blank file may be the result of a failed write, so it does not count. */
export const hasOnlyComments = (text: string): boolean =>
  text.includes('#') && text.split(/[\r\n]/).every((line) => /^(---\s*)?(#|$)/.test(line.trim()));

/** Stands for the specs that were commented out, so that filters select the file and reports show it as skipped. */
export const specOfCommentedFile = ({ file }: SpecSource): Spec => ({
  name: file,
  file,
  at: { line: 1, column: 1, text: '' },
  identities: [NOBODY],
  on: 'all',
  steps: [],
  cleanup: [],
  tags: [],
  severity: 'error',
  skip: `${file} has only comments`,
});
