import { omit } from 'es-toolkit';
import { describe, expect, it } from 'vitest';
import { answered, unanswered } from '../../testing/checks/outcomes.js';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun, named } from '../../testing/stored/diagnosed.js';
import { http, instead, patched, taking, type Where } from '../../testing/stored/edits.js';
import { stored } from '../../testing/stored/records.js';
import type { RerunOptions } from '../../testing/stored/rerun.js';
import type { Outcome } from '../model/observation.js';

const checks = checksNamed('node-health', 'node-models', 'identities', 'same-inventory', 'route-matrix');
const ids = (options: RerunOptions): readonly string[] => diagnosedRerun({ checks, ...options }).findings.map(({ id }) => id);

const overAlpha: Where = (request, one) => http({ chat: true })(request, one) && request.factors.provider === 'alpha';

describe('a provider in cooldown', () => {
  const record = stored('provider-down-covered@alpha');
  const resting = (where: Where) => patched(where, () => ({ status: 503, body: '{"detail":"Provider temporarily unavailable"}' }));

  it('on all nodes blames no node', () => {
    expect(named(diagnosedRerun({ record, checks, edits: [resting(overAlpha)] }).findings)).toEqual([
      'provider-unavailable: provider alpha',
    ]);
  });

  it('on one node, after it failed on another, is the failing', () => {
    const others: Where = (request, one) => overAlpha(request, one) && request.factors.node !== 'lodibadi';
    expect(ids({ record, edits: [resting(others)] })).toEqual(['provider-down-covered']);
  });
});

describe('a node that fails a chat over one provider', () => {
  const node = 'aisbf-1';
  const idsWhere = (detailElsewhere: string) =>
    ids({
      edits: [
        instead((request, one) => overAlpha(request, one) && request.factors.node === node, answered(500, { detail: 'disk full' })),
        // A run sends none through the balancer after that, for it may choose this node.
        instead((request, one) => overAlpha(request, one) && request.factors.entry === 'balancer', {
          kind: 'withheld',
          because: 'would-trip-cooldown',
          detail: '',
        }),
        instead(http({ node, path: '/api/v1/providers' }), answered(500, { detail: detailElsewhere })),
      ],
    });

  it('cannot reach it', () => {
    expect(idsWhere('something else')).toContain('node-cannot-reach-provider');
  });

  it('fails by itself where it says the same without a provider', () => {
    expect(idsWhere('disk full')).not.toContain('node-cannot-reach-provider');
  });
});

describe('without a look by the nodes own account', () => {
  const record = stored('all-nodes-fell-back');
  const first = (options: RerunOptions) =>
    diagnosedRerun({ record, checks: checksNamed('node-health', 'identities', 'shared-database'), ...options }).findings[0];

  it('nodes that all use another database and a schema visible twice are aliased', () => {
    const { mysql } = record.started.cluster;
    expect(first({ cluster: { ...(mysql && { mysql: omit(mysql, ['nodesAccount']) }) } })).toMatchObject({
      id: 'no-node-uses-the-database',
      attribution: 'aliased',
      culprits: [{ factor: 'everything', level: '*' }],
      rivals: [[{ factor: 'setting', level: 'database.mysql_user' }]],
    });
  });

  it('which could not look: the same', () => {
    const edits = [instead((request) => request.kind === 'sql' && request.account === 'nodes', unanswered('store-error'))];
    expect(first({ edits })).toMatchObject({ id: 'no-node-uses-the-database', attribution: 'aliased' });
  });
});

describe.each([
  ['Redis', ['redis'], ['redis-health', 'prefix-isolation'], 'cache-unreachable'],
  ['MySQL', ['sql', 'bracket'], ['database-state', 'shared-database', 'migration-level'], 'database-unreachable'],
])('%s that does not answer here', (_store, kinds, own, finding) => {
  const gone = instead((request) => kinds.includes(request.kind), unanswered('store-refused'));
  const idsWhere = (outcome: Outcome) =>
    ids({ checks: [...checks, ...checksNamed(...own)], edits: [gone, instead(http({ node: 'aisbf-3' }), outcome)] });

  it('does not account for a node that refuses connections', () => {
    expect(idsWhere(unanswered('refused'))).toEqual(expect.arrayContaining([finding, 'node-unreachable']));
  });

  it('does not account for one node that alone is silent', () => {
    expect(idsWhere({ kind: 'unanswered', class: 'headers-timeout', message: 'no response' })).toEqual(
      expect.arrayContaining([finding, 'node-unreachable']),
    );
  });
});

describe('a node that is cut from the database', () => {
  it('is named by what the others do where this run cannot ask the database', () => {
    expect(ids({ record: stored('node-cut-from-mysql@aisbf-3'), checks: [...checks, ...checksNamed('auth-matrix')] })).toEqual([
      'node-cannot-reach-database',
    ]);
  });
});

describe('a node that is slow', () => {
  it('and loses new connections as well is said to do both', () => {
    const node = 'aisbf-3';
    let nth = 0;
    const everyThirdConnection: Where = (request, one) =>
      http({ node, path: '/' })(request, one) && request.kind === 'http' && request.fresh === true && nth++ % 3 === 0;
    const edits = [taking(http({ node, chat: true }), 9000), instead(everyThirdConnection, unanswered('reset'))];
    expect(ids({ checks: [...checks, ...checksNamed('latency')], edits }).toSorted()).toEqual(['node-drops-connections', 'node-slow']);
  });
});

describe('a node that fails now and then', () => {
  it('is shown with what it did answer: only those of its questions that failed have failed', () => {
    const edits = [
      instead(http({ node: 'aisbf-3', path: '/api/models' }), unanswered('reset')),
      instead((request, one) => overAlpha(request, one) && request.factors.node === 'aisbf-3', unanswered('reset')),
    ];
    const { view, findings } = diagnosedRerun({ checks, edits });
    expect(named(findings)).toEqual(['node-drops-connections: node aisbf-3']);
    const { inside, outside } = findings[0]?.evidence ?? {};
    expect(inside?.failed).toBe(view.cells.filter(({ verdict }) => verdict.code === 'no-answer').length);
    expect(inside?.of).toBeGreaterThan(2 * (inside?.failed ?? 0));
    // Chats through the balancer count for the node that served them.
    const others = view.cells.filter(
      ({ cell, verdict }) =>
        findings[0]?.checks.includes(cell.check) && ['aisbf-1', 'aisbf-2'].includes(cell.node ?? String(verdict.data['servedNode'])),
    );
    expect(outside).toMatchObject({ failed: 0, of: others.length });
  });
});

describe('a node that is silent to us', () => {
  const factsIn = (name: string): string =>
    diagnosed(stored(name))
      .findings.flatMap(({ evidence }) => evidence.facts)
      .join('\n');

  it('is said to be reached by the balancer where it answers through it', () => {
    expect(factsIn('q24-node-wants-proxy-protocol')).toContain('the balancer reaches aisbf-2');
  });

  it('is not where the balancer sends to it and gets nothing back', () => {
    expect(factsIn('node-down@aisbf-2')).not.toContain('the balancer reaches');
  });
});
