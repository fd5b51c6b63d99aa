import { mapValues, uniq } from 'es-toolkit';
import {
  directCasesOn,
  isFailedCase,
  isNodesOwnError,
  isPassedCase,
  isUser,
  probedNodesOf,
  servingNodeOf,
} from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import type { CaseId } from '../../../model/case-id.js';
import { isTokenProbe } from '../../facts/case-kinds.js';
import { itemFailuresWithoutControl } from '../../facts/consistency-items.js';
import { type NeededStores, neededStores } from '../../facts/needed-stores.js';
import { timedOut } from '../../facts/node-states.js';
import { isRelabelledSpecCase } from '../../facts/spec-cases.js';
import { type Attribution, attributeRemainder, mergeBySuspects } from './attribution.js';
import { isBlockedByCooldown, isFailure, isInformativeCase } from './observations.js';

/** Returns the unexplained test cases of each check that has an unexplained failure. Passed test cases are included for comparison. */
export function unexplainedCasesOf(view: RunView, explained: ReadonlySet<CaseId>): readonly JudgedCase[] {
  // If no rule knows why a spec fails, its own tests are the better controls.
  const isLeftToSpec = (judged: JudgedCase): boolean => isRelabelledSpecCase(judged) || itemFailuresWithoutControl(view).has(judged.id);
  const unexplained = view.cases.filter((judged) => !explained.has(judged.id) && !isLeftToSpec(judged));
  const failingChecks = new Set(unexplained.filter(isFailure).map(({ test }) => test.check));
  return unexplained.filter((judged) => isInformativeCase(judged) && failingChecks.has(judged.test.check));
}

/** True if an attribution is worth reporting although its test cases are only inconclusive. */
function isWorthReporting({ kind, culprits, rivals, cases }: Attribution): boolean {
  // A cooldown is reported only if every possible cause involves a node.
  if (cases.every(isBlockedByCooldown)) return [culprits, ...rivals].every((suspects) => suspects.some(({ factor }) => factor === 'node'));
  // The other inconclusive test cases, such as a failed query, are reported only if MySQL or Redis is certainly the cause.
  const isCertain = kind === 'attributed';
  return isCertain && culprits.every(({ factor }) => factor === 'store');
}

/** The run knows nothing of a store that the cluster file does not declare, not even that it exists. */
const declaredStores = (view: RunView, judged: JudgedCase): NeededStores =>
  mapValues(neededStores(view, judged), (stores) =>
    stores.filter((store) => view.ctx.cluster[store === 'mysql' ? store : 'redis'] !== undefined),
  );

/**
 * Blames MySQL if most nodes return errors of their own, for several callers, and only for requests that need the database. No single
 * node, token or provider can cause that.
 */
function databaseErrors(view: RunView, cases: readonly JudgedCase[]): readonly Attribution[] {
  const needsDatabase = (judged: JudgedCase): boolean => Object.values(neededStores(view, judged)).flat().includes('mysql');
  const errors = cases.filter(isNodesOwnError);
  const nodes = uniq(errors.flatMap((judged) => servingNodeOf(judged) ?? []));
  const affectsMostNodes = nodes.length >= 2 && nodes.length > probedNodesOf(view).length / 2;
  if (!affectsMostNodes || !errors.every(needsDatabase)) return [];
  // A node that waits for MySQL while it looks up a token also blocks requests that do not need MySQL.
  const failsToLookUp = (node = ''): boolean => errors.some((error) => isTokenProbe(error) && error.test.node === node);
  const waiting = cases.filter((judged) => timedOut(judged) && failsToLookUp(judged.test.node));
  const callers = uniq([...errors.flatMap(({ test }) => test.identity ?? []), ...waiting.map(({ test }) => test.identity)]);
  // Some nodes may fail only because their link to MySQL is broken. A node that serves a user has looked up the token, so its link works.
  const servesSomeUser = (node: string): boolean =>
    directCasesOn(view, node).some((judged) => isPassedCase(judged) && isUser(view, judged.test.identity));
  const isDatabaseAtFault = nodes.length === probedNodesOf(view).length || nodes.every(servesSomeUser);
  if (callers.length < 2 || !isDatabaseAtFault) return [];
  return [
    { kind: 'attributed', culprits: [{ factor: 'store', level: 'mysql' }], rivals: [], doubtful: [], cases: [...errors, ...waiting] },
  ];
}

export function attributionsOf(view: RunView, explained: ReadonlySet<CaseId>): readonly Attribution[] {
  const remainder = unexplainedCasesOf(view, explained);
  if (remainder.length === 0) return [];
  const [databaseCause] = databaseErrors(view, remainder);
  if (databaseCause !== undefined) {
    const nowExplained = new Set([...explained, ...databaseCause.cases.map(({ id }) => id)]);
    return mergeBySuspects([databaseCause, ...attributionsOf(view, nowExplained)]);
  }
  return attributeRemainder(remainder, (judged) => declaredStores(view, judged)).filter(
    (attribution) => attribution.cases.some(isFailedCase) || isWorthReporting(attribution),
  );
}
