import type { CaseId } from '../../model/case-id.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { oneLine } from '../one-line.js';
import { specTestName } from './test-name.js';

/** Makes a stored test case id readable. The id of a spec's test becomes its name, and every other id stays as it is. */
export function readableCaseId(id: CaseId): string {
  if (!id.startsWith(`${SPECS_CHECK}/`)) return id;
  const [, node, identity, , entry, part, vantage] = id.split('/').map((field) => (field === '-' ? undefined : decodeURIComponent(field)));
  return part === undefined ? id : oneLine(specTestName({ node, identity, entry, part, vantage }), Number.POSITIVE_INFINITY);
}
