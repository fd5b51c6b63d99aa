import { fail } from '../../../engine/results.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import type { StreamingKind } from './kind.js';

export function buffered({ node }: TestCase, evidence: readonly string[], data: Partial<StreamingKind['data']>): TestResult<StreamingKind> {
  const { spreadMs, tries, elsewhereMs, encoding } = data;
  const elsewhere = node === undefined ? 'directly from the nodes' : 'from other nodes';
  const control = encoding === undefined ? elsewhere : `without ${encoding}`;
  return fail(
    'buffered',
    `all chunks arrive within ${spreadMs} ms in ${tries} streams, but over ${elsewhereMs} ms ${control}`,
    evidence,
    data,
  );
}
