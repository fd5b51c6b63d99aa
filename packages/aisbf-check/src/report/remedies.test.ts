import { omit } from 'es-toolkit';
import { describe, expect, it } from 'vitest';
import { aCheck, judged, viewOf } from '../../testing/report/a-view.js';
import { type Check, defineCheck } from '../engine/check.js';
import { DECLARATIONS, type SkipReason } from '../engine/declare.js';
import { notEvaluated, skippedForMissingSetting } from '../engine/results.js';
import type { RunView } from '../judge/run-view.js';
import type { TestResult } from '../model/test-result.js';
import { planRun } from '../runner/plan.js';
import { suggestedAdditionsOf } from './additions.js';
import { buildDocument } from './build-document.js';
import type { Document } from './document.js';
import { headlineOf } from './headline.js';

const ID = 'shared-cache';
const QUOTES_REDIS = `no Redis; add ${DECLARATIONS.redis.example}`;
const green = judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine');

const builtIn = (reason?: SkipReason | string): Check => defineCheck({ ...aCheck(ID), notApplicable: () => reason });
const custom = (reason?: string): Check => ({ ...omit(aCheck(ID), ['missingSetting']), notApplicable: () => reason });

const documentOf = (view: RunView): Document =>
  buildDocument(view, { findings: [], explained: new Set() }, { checks: view.checks ?? [], record: null });
const labelsOf = (view: RunView): readonly string[] => suggestedAdditionsOf(view).map(({ label }) => label);

/** A run in which one check passes, and in which `require` lists only the given check. */
function runRequiring(id: string, check: Check, cases: RunView['cases'] = []): RunView {
  const view = viewOf([green, ...cases]);
  const ctx = { ...view.ctx, cluster: { ...view.ctx.cluster, require: [id] } };
  const { notApplicable, worstCase } = planRun([check], ctx, undefined, expect.fail);
  const planned = { type: 'planned', cells: view.cases.map(({ test }) => test), notApplicable, worstCase } as const;
  return { ...view, ctx, checks: [aCheck('node-health'), check], record: { ...view.record, planned } };
}

describe('a check that does not apply', () => {
  it.each<[string, Check, readonly string[], string]>([
    ['a reworded reason keeps its setting', builtIn({ why: 'reworded', missingSetting: 'redis' }), ['redis:'], 'Add that line'],
    ['the words of a built-in check decide nothing', builtIn(QUOTES_REDIS), [], `Remove ${ID} from require`],
    ['a plain sentence, as in an older record, is still read', custom(QUOTES_REDIS), ['redis:'], 'Add that line'],
  ])('%s', (_name, check, labels, hint) => {
    const view = runRequiring(ID, check);
    expect(labelsOf(view)).toEqual(labels);
    expect(documentOf(view).inconclusive).toMatchObject([{ check: ID, hint: expect.stringContaining(hint) }]);
  });
});

describe('a skipped test case', () => {
  const lacksUser = { ...skippedForMissingSetting('user', ''), reason: 'reworded' };
  const lacksPermission = notEvaluated('withheld', 'reworded', [], { because: 'effect-not-allowed' });
  const quotesRedis = notEvaluated('need-missing', QUOTES_REDIS, [], { declare: 'redis' });

  it.each<[string, Check, TestResult, readonly string[], boolean]>([
    ['a reworded reason keeps its setting', builtIn(), lacksUser, ['a user token'], false],
    ['a reworded reason keeps its permission', builtIn(), lacksPermission, [], false],
    ['the words of a built-in check decide nothing', builtIn(), quotesRedis, [], true],
    ['the sentence of a custom check is still read', custom(), quotesRedis, ['redis:'], false],
  ])('%s', (_name, check, result, labels, isIncomplete) => {
    const view = runRequiring('node-health', check, [{ ...judged({ check: ID, node: 'n1' }, 'not-evaluated', ''), result }]);
    expect(labelsOf(view)).toEqual(labels);
    expect(headlineOf(documentOf(view))?.text.includes(`Incomplete: ${ID}`)).toBe(isIncomplete);
  });
});

describe('the headline', () => {
  const skipped = { ...judged({ check: ID, node: 'n1' }, 'not-evaluated', ''), result: skippedForMissingSetting('redis', 'no Redis') };
  const document = documentOf(runRequiring('node-health', builtIn(), [skipped]));
  const { coverage } = document;

  it('takes the remedy of an untested area from its field', () => {
    const notCovered = [{ area: 'cache', declare: 'reworded', example: 'reworded', remedy: 'redis:', setting: 'redis' }];
    expect(headlineOf({ ...document, coverage: { ...coverage, notCovered } })?.text).toContain(
      'Not tested: cache (add "redis" to the cluster file).',
    );
  });
});
