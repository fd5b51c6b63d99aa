import { once } from 'es-toolkit';
import { allChecks } from '../../checks/registry.js';
import { casesNamed, failed } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { catalogue } from '../findings/catalogue.js';
import { mayBeChance } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';

const knownWords = once(() => {
  const rows = Object.values(catalogue).flatMap((page) => [page, ...Object.values(page.variants ?? {})]);
  return new Set(JSON.stringify(rows.map(({ when, brings }) => [when, brings])).match(/[\w-]+/g));
});

/** A user's own check has its own code for any failure, even for the effect of a known cause. */
const isUnknownConclusion = (testCase: JudgedCase): boolean =>
  failed(testCase) &&
  !mayBeChance(testCase) &&
  !knownWords().has(testCase.verdict.code) &&
  allChecks.some(({ id }) => id === testCase.cell.check);

/**
 * A conclusion that no page or rule knows forbids the names there that stand on single responses: it may be their cause, and they would hide it as
 * their effect. The attribution then names the component, in the check's own sentence.
 */
export function withoutGuesses(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const named = new Set(claims.flatMap(({ restsOn, explains }) => restsOn ?? explains));
  const unknown = new Set(view.cells.filter((testCase) => isUnknownConclusion(testCase) && !named.has(testCase.id)).map(({ id }) => id));
  const isGuess = ({ restsOn, explains }: Claim): boolean =>
    restsOn !== undefined &&
    explains.some((id) => unknown.has(id)) &&
    casesNamed(view, restsOn).every((testCase) => failed(testCase) && mayBeChance(testCase));
  return unknown.size === 0 ? claims : claims.filter((claim) => !isGuess(claim));
}
