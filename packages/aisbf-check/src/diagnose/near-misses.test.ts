import { omit } from 'es-toolkit';
import { describe, expect, it } from 'vitest';
import { answered, unanswered } from '../../testing/checks/outcomes.js';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun, named } from '../../testing/stored/diagnosed.js';
import { http, instead, patched, taking, type Where } from '../../testing/stored/edits.js';
import { namedIn } from '../../testing/stored/random-names.js';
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

  it('is reported as down if it first failed on another node', () => {
    const others: Where = (request, one) =>
      overAlpha(request, one) && request.factors.node !== namedIn('provider-down-covered@alpha', 'aisbf-3');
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

  it('is reported as unable to reach that provider', () => {
    expect(idsWhere('something else')).toContain('node-cannot-reach-provider');
  });

  it('is not, if it returns the same error without a provider', () => {
    expect(idsWhere('disk full')).not.toContain('node-cannot-reach-provider');
  });
});

describe("without a probe with the nodes' MySQL account", () => {
  const record = stored('all-nodes-fell-back');
  const first = (options: RerunOptions) =>
    diagnosedRerun({ record, checks: checksNamed('node-health', 'identities', 'shared-database'), ...options }).findings[0];

  it('a schema that is visible twice remains an alternative cause', () => {
    const { mysql } = record.started.cluster;
    expect(first({ cluster: { ...(mysql && { mysql: omit(mysql, ['nodesAccount']) }) } })).toMatchObject({
      id: 'no-node-uses-the-database',
      attribution: 'aliased',
      culprits: [{ factor: 'everything', level: '*' }],
      rivals: [[{ factor: 'setting', level: 'database.mysql_user' }]],
    });
  });

  it('the same holds if that probe fails', () => {
    const edits = [instead((request) => request.kind === 'sql' && request.account === 'nodes', unanswered('store-error'))];
    expect(first({ edits })).toMatchObject({ id: 'no-node-uses-the-database', attribution: 'aliased' });
  });
});

describe.each([
  ['Redis', ['redis'], ['redis-health', 'prefix-isolation'], 'cache-unreachable'],
  ['MySQL', ['sql', 'bracket'], ['database-state', 'shared-database', 'migration-level'], 'database-unreachable'],
])('%s that is unreachable from here', (_store, kinds, own, finding) => {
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
  it('is found by comparison with other nodes if the run cannot query the database', () => {
    expect(ids({ record: stored('node-cut-from-mysql@aisbf-3'), checks: [...checks, ...checksNamed('auth-matrix')] })).toEqual([
      'node-cannot-reach-database',
    ]);
  });
});

describe('a node that is slow', () => {
  it('gets two findings if it also drops new connections', () => {
    const node = 'aisbf-3';
    let nth = 0;
    const everyThirdConnection: Where = (request, one) =>
      http({ node, path: '/' })(request, one) && request.kind === 'http' && request.fresh === true && nth++ % 3 === 0;
    const edits = [taking(http({ node, chat: true }), 9000), instead(everyThirdConnection, unanswered('reset'))];
    expect(ids({ checks: [...checks, ...checksNamed('latency')], edits }).toSorted()).toEqual(['node-drops-connections', 'node-slow']);
  });
});

describe('a node that fails intermittently', () => {
  it('has its failures counted among all its requests', () => {
    const edits = [
      instead(http({ node: 'aisbf-3', path: '/api/models' }), unanswered('reset')),
      instead((request, one) => overAlpha(request, one) && request.factors.node === 'aisbf-3', unanswered('reset')),
    ];
    const { view, findings } = diagnosedRerun({ checks, edits });
    expect(named(findings)).toEqual(['node-drops-connections: node aisbf-3']);
    const { inside, outside } = findings[0]?.evidence ?? {};
    expect(inside?.failed).toBe(view.cases.filter(({ result }) => result.code === 'no-answer').length);
    expect(inside?.of).toBeGreaterThan(2 * (inside?.failed ?? 0));
    // Chats through the balancer count for the node that served them.
    const others = view.cases.filter(
      ({ test, result }) =>
        findings[0]?.checks.includes(test.check) && ['aisbf-1', 'aisbf-2'].includes(test.node ?? String(result.data['servedNode'])),
    );
    expect(outside).toMatchObject({ failed: 0, of: others.length });
  });
});

describe('a node that does not respond to this machine', () => {
  const factsIn = (name: string): string =>
    diagnosed(stored(name))
      .findings.flatMap(({ evidence }) => evidence.facts)
      .join('\n');

  it('is reported as reachable by the balancer if it responds through it', () => {
    expect(factsIn('q24-node-wants-proxy-protocol')).toContain('the balancer can reach aisbf-2');
  });

  it('is not reported as reachable if the balancer gets no response either', () => {
    expect(factsIn('node-down@aisbf-2')).not.toContain('the balancer can reach');
  });
});
