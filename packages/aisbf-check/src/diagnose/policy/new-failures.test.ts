import { expect, it } from 'vitest';
import { caseWith, findingWith, suspect, viewWith, WAIVED } from '../../../testing/specs/policy-view.js';
import type { Finding } from '../../model/finding.js';
import type { TestCase } from '../../model/test-case.js';
import { applyBaseline } from './baseline.js';
import { newFailuresOf } from './new-failures.js';

const STATUSES = ['pass', 'fail', 'unknown', 'not-applicable'] as const;

/** `results` has a word for n1, n2 and the balancer. Any word but a status is the reason why the test was not sent. */
const casesOf = (check: string, results: string) =>
  results.split(' ').map((word, index) => {
    const test: TestCase = { check, part: 's', ...(index < 2 ? { node: `n${index + 1}`, entry: 'direct' } : { entry: 'balancer' }) };
    return caseWith(test, STATUSES.find((status) => status === word) ?? 'not-evaluated', { because: word });
  });

it.each<[string, string, string, string[], Partial<Finding>?]>([
  ['specs', 'fail pass', 'fail unknown', ['n2']],
  ['specs', 'fail pass', 'fail budget', []],
  ['specs', 'fail pass', 'fail not-applicable', []],
  ['specs', 'unknown pass', 'fail pass', []],
  ['specs', 'fail', 'fail fail', []],
  ['specs', 'budget', 'fail', ['n1']],
  ['specs', 'pass pass pass', 'pass pass fail', [], { culprits: [suspect('node', 'n1'), suspect('route', 'r')] }],
  ['specs', 'pass pass pass', 'pass pass fail', ['balancer'], { culprits: [suspect('route', 'r')] }],
  ['specs', 'pass pass', 'fail pass', ['n1'], { pattern: 'some' }],
  ['node-models', 'fail pass', 'fail unknown', []],
  ['node-models', 'budget', 'fail', []],
  ['node-models', 'pass pass', 'fail fail', ['n2'], { pattern: 'some' }],
  ['node-models', 'pass pass', 'fail fail', ['n1', 'n2'], { pattern: 'always' }],
  ['node-models', 'pass pass', 'fail fail', ['n1', 'n2']],
])('if n1 was unhealthy, and %s goes from "%s" to "%s", the failures on %j are new', (check, before, after, targets, finding = {}) => {
  const view = viewWith(casesOf(check, after));
  const earlier = viewWith([...casesOf(check, before), ...casesOf('node-health', 'fail')]);
  expect(newFailuresOf(view, findingWith(finding), view.cases, earlier).map(({ test }) => test.node ?? test.entry)).toEqual(targets);
});

const ON_N2 = { culprits: [suspect('node', 'n2')] };
const ON_BOTH = { culprits: [suspect('node', 'n1'), suspect('node', 'n2')] };

it.each<[Partial<Finding>, Partial<Finding>[], string | undefined]>([
  [{ severity: 'error' }, [{ severity: 'warning' }], undefined],
  [{ ...ON_BOTH, severity: 'error' }, [{ severity: 'warning' }, { ...ON_N2, severity: 'error' }], 'it is not new'],
  [{ specs: ['a', 'b'] }, [{ specs: ['a'] }], undefined],
  [{ ...ON_BOTH, specs: ['a', 'b'] }, [{ specs: ['a'] }, { ...ON_N2, specs: ['b'] }], 'it is not new'],
  [{}, [{ id: 'node-unreachable' }, {}], 'it is not new'],
  [{}, [{ waived: WAIVED }], undefined],
  [{ waived: WAIVED }, [{}], 'in repair'],
])('a finding with %j and a baseline with %j give the reason: %s', (today, earlier, reason) => {
  const [finding] = applyBaseline([findingWith(today)], { name: 'monday', findings: earlier.map(findingWith) }, new Date(0));
  expect(finding?.waived?.reason).toBe(reason);
});
