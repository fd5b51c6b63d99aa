import { describe, expect, it } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { type Diagnosed, diagnosed, named } from '../../testing/stored/diagnosed.js';
import { type Edit, http, httpOf, instead, patched } from '../../testing/stored/edits.js';
import { namedIn } from '../../testing/stored/random-names.js';
import { healthy, stored } from '../../testing/stored/records.js';
import { both, lost, responding, toNodes, unknownToken, withModel } from '../../testing/stored/scenarios/parts.js';
import { type Changes, diagnosedWith } from '../../testing/stored/scenarios/scenario.js';
import { findingsOf } from '../../testing/stored/scenarios/views.js';
import { withResults } from '../../testing/stored/with-results.js';

const brief = ({ findings }: Diagnosed) =>
  findings.map(({ id, culprits, attribution }) => ({ id, culprits: culprits.map((suspect) => suspect.level), attribution }));
const ids = ({ findings }: Diagnosed): readonly string[] => findings.map(({ id }) => id);

/** aisbf-2 and aisbf-3, without the balancer, which would name the third. */
const twoNodes: Changes = { cluster: ({ nodes }) => ({ nodes: nodes.slice(1) }), undeclared: ['entry'] };

describe('two nodes', () => {
  it('names both where they differ and nothing says which is right', () => {
    expect(
      brief(diagnosedWith({ ...twoNodes, record: 'node-other-upstream@earlier', checks: ['same-inventory', 'route-matrix'] })),
    ).toEqual([{ id: 'node-config-differs', culprits: ['aisbf-2', 'aisbf-3'], attribution: 'ambiguous' }]);
  });

  it('names the one that does not know a route which the apps call', () => {
    expect(
      brief(diagnosedWith({ ...twoNodes, record: 'node-lacks-rotation@earlier', checks: ['same-inventory', 'route-matrix'] })),
    ).toEqual([{ id: 'node-config-differs', culprits: ['aisbf-3'], attribution: 'attributed' }]);
  });

  it('names the one that does not use the declared database', () => {
    const withToken = both(http({ node: 'aisbf-2' }), (request) => request.kind === 'http' && request.bearer.kind !== 'none');
    const run = diagnosedWith({
      record: 'healthy@2',
      checks: ['identities', 'shared-database', 'route-matrix'],
      edits: [instead(withToken, unknownToken)],
    });
    expect(brief(run)).toMatchObject([{ id: 'node-on-another-database', culprits: ['aisbf-2'] }]);
  });

  it('names the one whose entries lie elsewhere', () => {
    const run = diagnosedWith({ ...twoNodes, record: 'node-other-prefix@earlier', checks: ['shared-cache', 'prefix-isolation'] });
    expect(named(run.findings)).toEqual(['node-uses-another-cache: node aisbf-3']);
    expect(run.explained.has('shared-cache/aisbf-2/-/-/-/read')).toBe(true);
  });
});

describe('one node', () => {
  const oneNode: Changes = { record: 'healthy@6', checks: ['node-health', 'identities', 'route-matrix'] };

  it('is named when it does not respond, with a broken network as the alternative', () => {
    const edits = [
      instead(toNodes, lost('refused')),
      patched(http({ balancer: true }), () => ({ status: 502, body: '<h1>Bad Gateway</h1>' })),
    ];
    expect(diagnosedWith({ ...oneNode, edits }).findings).toMatchObject([
      { id: 'node-unreachable', attribution: 'aliased', rivals: [[{ factor: 'everything', level: '*' }]] },
    ]);
  });

  it('cannot distinguish a failing provider from the link to it', () => {
    const edits = [instead(withModel(/"gamma\//), answered(500, { detail: 'All connection attempts failed' }))];
    expect(diagnosedWith({ ...oneNode, edits }).findings).toMatchObject([{ id: 'provider-down', attribution: 'aliased' }]);
  });
});

describe('without a header that names the upstream', () => {
  const unnamed = responding((response) => {
    if (response.kind !== 'http') return undefined;
    const { servedBy: _, ...bare } = response;
    return bare;
  });
  const withoutHeader = (record: string) =>
    diagnosedWith({
      record,
      checks: ['node-health', 'identities', 'shared-database', 'balancer-parity', 'route-matrix'],
      cluster: ({ entry }) => ({ entry: { url: entry?.url ?? '' } }),
      edits: [unnamed],
    });
  const failsThroughBalancer = ({ view }: Diagnosed): boolean =>
    view.cases.some(({ test, result }) => test.entry === 'balancer' && result.status === 'fail');

  it('attributes failures through the balancer to a node that is down, if their share fits', () => {
    const run = withoutHeader('node-down@aisbf-2');
    expect(failsThroughBalancer(run)).toBe(true);
    expect(ids(run)).toEqual(['node-unreachable']);
  });

  it('attributes rejections through the balancer to the node on another database', () => {
    const run = withoutHeader('node-on-sqlite@aisbf-2');
    expect(failsThroughBalancer(run)).toBe(true);
    expect(ids(run)).toEqual(['node-on-another-database']);
  });
});

describe('the members of rotations', () => {
  const withHidden = (providers: readonly string[]) => {
    const hidden = { model_name: 'hidden', models: providers.map((provider_id) => ({ name: 'chat-model', provider_id })) };
    const listed = patched(http({ path: '/api/rotations' }), ({ body }) => ({ body: JSON.stringify({ ...JSON.parse(body), hidden }) }));
    return ids(diagnosedWith({ record: 'provider-down-covered@alpha', checks: ['route-matrix'], edits: [listed] }));
  };

  it('show that a provider is not covered if an undeclared rotation has no other member', () => {
    expect(withHidden(['alpha', 'alpha'])).toEqual(['provider-down']);
  });

  it('show that a provider is covered if each rotation has another member', () => {
    expect(withHidden(['gamma', 'alpha'])).toEqual(['provider-down-covered']);
  });
});

describe('a rotation whose members nobody could list', () => {
  const exhausted = (node: string, attempted_count: number, words: string): Edit =>
    instead(
      both(http({ node }), withModel(/support-private/)),
      answered(200, {
        id: 'error-1',
        object: 'chat.completion',
        choices: [{ message: { content: `All providers in rotation 'support-private-rotation' ${words}` } }],
        aisbf_error: true,
        rotation_id: 'support-private-rotation',
        attempted_count,
        error_details: [],
      }),
    );

  it('fails with the provider that its response names', () => {
    // Only users are declared in this lab, and they may not list rotations.
    const run = diagnosedWith({
      record: 'healthy@12',
      checks: ['route-matrix'],
      edits: [
        instead(withModel(/"beta\//), answered(429, { detail: 'Rate limit exceeded' })),
        exhausted('aisbf-1', 5, 'failed after 5 attempts. Details:\n• beta: Available (failures: 2)'),
        exhausted('aisbf-2', 0, 'failed. Details:\n• beta: Rate limited (cooldown: 299s remaining, failures: 4)'),
      ],
    });
    expect(run.view.cases.map(({ result }) => result.code)).toContain('all-providers-failed');
    expect(brief(run)).toEqual([{ id: 'provider-rate-limits', culprits: ['beta'], attribution: 'attributed' }]);
  });
});

describe('versions without a majority', () => {
  const checks = ['same-inventory', 'same-version'];
  const runs = (node: string, version: string): Edit =>
    instead(
      both(http({ node, path: '/version' }), (_, one) => httpOf(one)?.status === 200),
      answered(200, { version }),
    );

  it('blame the node that is not as declared', () => {
    expect(brief(diagnosedWith({ ...twoNodes, checks, edits: [runs('aisbf-3', '0.99.1')] }))).toEqual([
      { id: 'node-other-version', culprits: ['aisbf-3'], attribution: 'attributed' },
    ]);
  });

  it('most of them are wrong where another release is declared: the one that is as declared is not blamed', () => {
    expect(brief(diagnosedWith({ checks, edits: [runs('aisbf-1', '0.99.1'), runs('aisbf-2', '0.99.1')] }))).toEqual([
      { id: 'node-other-version', culprits: ['aisbf-1', 'aisbf-2'], attribution: 'attributed' },
    ]);
  });

  it('blame all of them where no release is declared', () => {
    const run = diagnosedWith({ checks, undeclared: ['release'], edits: [runs('aisbf-1', '0.99.1'), runs('aisbf-2', '0.99.2')] });
    expect(brief(run)).toMatchObject([{ id: 'node-other-version', attribution: 'ambiguous' }]);
  });
});

describe('partly rejected credentials', () => {
  it('blames the token, not the database, where other users are known', () => {
    expect(brief(diagnosed(stored('token-inactive@alice')))).toMatchObject([
      { id: 'token-unknown-everywhere', culprits: [namedIn('token-inactive@alice', 'alice')] },
    ]);
  });

  it('blames no single token where no user is known anywhere and no node was shown to use the database', () => {
    const run = diagnosedWith({
      record: 'all-nodes-fell-back',
      checks: ['identities', 'auth-matrix', 'shared-database'],
      cluster: () => ({ allow: [] }),
      undeclared: ['mysql'],
    });
    expect(brief(run)).toMatchObject([{ id: 'no-node-uses-the-database', culprits: ['*'], attribution: 'ambiguous' }]);
  });

  it('blames nobody for a cooldown by itself', () => {
    const view = withResults(diagnosed(healthy()).view, [
      { where: ({ route }) => route === 'direct-alpha', status: 'unknown', code: 'in-cooldown' },
    ]);
    expect(findingsOf(view)).toEqual([]);
  });
});

describe('a record', () => {
  it('without test cases gives no finding', () => {
    const { view, findings } = diagnosedWith({ checks: [] });
    expect(view.cases).toEqual([]);
    expect(findings).toEqual([]);
  });
});
