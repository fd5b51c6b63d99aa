import { unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { fact, factIf } from './fact-text.js';

/** Says so if several requests failed, and all of them used the token of one identity out of several. */
export function singleIdentityFact(view: RunView, failures: readonly JudgedCase[]): string | undefined {
  const identities = unique(failures.map(({ cell }) => cell.identity));
  const isTelling = failures.length > 1 && identities.length === 1 && view.ctx.cluster.identities.length > 1;
  return factIf(isTelling, fact`all of them with the token of ${identities[0]}`);
}
