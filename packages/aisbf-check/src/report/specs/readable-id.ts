import type { CaseId } from '../../model/case-id.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { oneLine } from '../one-line.js';
import { specTestName } from './test-name.js';

const NO_LENGTH_LIMIT = Number.POSITIVE_INFINITY;

/** The fields of an id are percent-encoded, and `-` stands for an absent field. */
const decodeField = (field: string): string | undefined => (field === '-' ? undefined : decodeURIComponent(field));

/** Makes a test case id readable. For a spec it returns a name such as `login works > on aisbf-1 as shop`. Every other id stays as it is. */
export function readableCaseId(id: CaseId): string {
  if (!id.startsWith(`${SPECS_CHECK}/`)) return id;
  const [_check, node, identity, _route, entry, specName, vantage] = id.split('/').map(decodeField);
  return specName === undefined ? id : oneLine(specTestName({ node, identity, entry, part: specName, vantage }), NO_LENGTH_LIMIT);
}
