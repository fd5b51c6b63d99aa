import { uniq } from 'es-toolkit';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { factIf, factIfDefined } from './fact-text.js';

export function singleIdentityFact(view: RunView, failures: readonly JudgedCase[]): string | undefined {
  const identities = uniq(failures.map((failure) => failure.test.identity));
  const isSignificant = failures.length > 1 && identities.length === 1 && view.ctx.cluster.identities.length > 1;
  return factIf(isSignificant, factIfDefined`all of them used ${identities[0]}'s token`);
}
