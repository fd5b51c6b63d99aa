import type { CaseId } from '../../model/case-id.js';
import { oneLine } from '../one-line.js';
import { testName } from './test-name.js';

const NO_LENGTH_LIMIT = Number.POSITIVE_INFINITY;

/** The fields of an id are percent-encoded, and `-` stands for an absent field. */
const decodeField = (field: string): string | undefined => (field === '-' ? undefined : decodeURIComponent(field));

/** Turns a test case id into a name such as `login works > on aisbf-1 as shop`. */
export function readableCaseId(id: CaseId): string {
  const [check = id, node, identity, route, entry, part, vantage] = id.split('/').map(decodeField);
  return oneLine(testName({ check, node, identity, route, entry, part, vantage }), NO_LENGTH_LIMIT);
}
