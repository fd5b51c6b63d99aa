import { describe, expect, it } from 'vitest';
import { diagnosed } from '../../testing/stored/diagnosed.js';
import { failing } from '../../testing/stored/given-results.js';
import { namedIn } from '../../testing/stored/random-names.js';
import { healthy, stored } from '../../testing/stored/records.js';
import { type Given, withResults } from '../../testing/stored/with-results.js';
import type { RunView } from '../judge/run-view.js';
import { diagnoseFully } from './diagnose.js';
import type { Rule } from './rule.js';
import { provider } from './rules/provider.js';

const now = new Date('2026-05-05T12:00:00Z');
const suspects = (rules: readonly Rule[], view: RunView): readonly string[] =>
  diagnoseFully(view, now, rules).findings.map(({ culprits }) => culprits.map(({ factor, level }) => `${factor} ${level}`).join());

const viewOf = (name: string): RunView => diagnosed(stored(name)).view;
const healthyBut = (...given: readonly Given[]): RunView => withResults(diagnosed(healthy()).view, given);

describe('without a rule for the fault', () => {
  it('a store that all nodes need is one cause', () => {
    expect(suspects([], healthyBut(failing({ check: 'shared-cache', part: 'write' }, 'key-absent')))).toEqual(['store redis']);
  });

  it('a node that fails at a store which serves the others is the cause', () => {
    expect(suspects([], viewOf('node-other-prefix@aisbf-3'))).toEqual([namedIn('node-other-prefix@aisbf-3', 'node aisbf-3')]);
  });

  it('the same failure on every node blames the whole cluster', () => {
    expect(suspects([], healthyBut(failing({ check: 'dashboard-session', part: 'honoured' }, 'not-honoured')))).toEqual(['everything *']);
  });

  it('failures of all nodes in different checks blame the whole cluster', () => {
    const some = failing({ check: 'auth-matrix', node: ['aisbf-1', 'aisbf-2'] }, 'unexpected-content');
    const last = failing({ check: 'same-inventory', node: 'aisbf-3' }, 'unexpected-content');
    expect(suspects([], healthyBut(some, last))).toEqual(['everything *']);
  });

  it('a node that fails at everything does not look like one that reaches no provider', () => {
    expect(suspects([provider], viewOf('node-down@aisbf-2'))).toEqual([namedIn('node-down@aisbf-2', 'node aisbf-2')]);
  });

  it('a provider that fails through one node blames that pair', () => {
    const route = { check: 'route-matrix', node: 'aisbf-3', route: 'direct-alpha' };
    expect(suspects([provider], healthyBut(failing(route, 'upstream-failed')))).toEqual(['node aisbf-3,provider alpha']);
  });

  it('a single failure blames the pair too, because a node retries before it reports one', () => {
    const once = viewOf('node-cannot-reach-provider@aisbf-3-gamma');
    expect(once.cases.filter(({ result }) => result.status === 'fail')).toHaveLength(1);
    expect(suspects([], once)).toEqual([namedIn('node-cannot-reach-provider@aisbf-3-gamma', 'node aisbf-3,provider gamma')]);
  });

  it('a provider disabled on one node blames the pair, and on all nodes blames no node', () => {
    expect(suspects([], viewOf('node-disabled-provider@aisbf-1-alpha'))).toEqual([
      namedIn('node-disabled-provider@aisbf-1-alpha', 'node aisbf-1,provider alpha'),
    ]);
    expect(suspects([], viewOf('q13-provider-switched-off'))).toEqual([]);
  });
});
