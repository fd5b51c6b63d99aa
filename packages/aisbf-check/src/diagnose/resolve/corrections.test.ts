import { describe, expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { named } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, patched, type Where } from '../../../testing/stored/edits.js';
import { both, lost, withModel } from '../../../testing/stored/scenarios/parts.js';
import { type Changes, diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import { rewritten } from '../../../testing/stored/store-responses.js';
import { fingerprintOf, includesFinding } from '../../model/fingerprint.js';
import { applyBaseline } from '../policy/baseline.js';
import { isBeyondChance } from './controls/significance.js';

const CHECKS = ['node-health', 'identities', 'same-inventory', 'route-matrix'];
const findingsWith = (edits: readonly Edit[], more: Changes = {}) => diagnosedWith({ checks: CHECKS, edits, ...more }).findings;

const on =
  (...nodes: readonly string[]): Where =>
  (request, stored) =>
    nodes.some((node) => http({ node })(request, stored));

const WITHHELD = { kind: 'withheld', because: 'would-trip-cooldown', detail: '' } as const;
const mayReachBeta: Where = (request) => request.kind === 'http' && request.chat?.providers?.includes('beta') === true;

/** Direct chats over beta fail on these nodes. As in a real run, no other chat goes to beta there or through the balancer. */
const betaFails = (nodes: readonly string[], outcome = answered(500, { detail: 'Connection error.' })): readonly Edit[] => [
  instead(
    both(mayReachBeta, (request, stored) => on(...nodes)(request, stored) || http({ balancer: true })(request, stored)),
    WITHHELD,
  ),
  instead(both(on(...nodes), both(withModel(/"beta\//), http({ identity: 'ops' }))), outcome),
];

const otherEndpoint = (node: string, provider: string): Edit =>
  patched(http({ node, path: /providers$/ }), ({ body }) => ({ body: body.replace(`${provider}.internal`, `${provider}-eu.internal`) }));

describe('nodes are blamed only if calls passed elsewhere', () => {
  it.each([
    { failed: 1, of: 1, passesElsewhere: 2, isSignificant: false },
    { failed: 2, of: 2, passesElsewhere: 3, isSignificant: false },
    { failed: 1, of: 5, passesElsewhere: 10, isSignificant: false },
    { failed: 1, of: 1, passesElsewhere: 8, isSignificant: true },
    { failed: 3, of: 3, passesElsewhere: 6, isSignificant: true },
  ])(
    '$failed of $of failures on one of 3 nodes, and $passesElsewhere passes elsewhere, are beyond chance: $isSignificant',
    ({ failed, of, passesElsewhere, isSignificant }) => {
      expect(isBeyondChance({ failed, of }, passesElsewhere, 3)).toBe(isSignificant);
    },
  );

  const fewCalls = {
    cluster: ({ routes }) => ({ routes: routes.filter(({ id }) => id === 'direct-beta') }),
    checks: ['route-matrix'],
  } satisfies Changes;

  it('two failures and two passes name the provider, and keep the nodes as the alternative', () => {
    expect(findingsWith(betaFails(['aisbf-2', 'aisbf-3']), fewCalls)).toMatchObject([
      {
        title: 'Calls to provider beta failed; nodes could not be compared',
        severity: 'error',
        fix: null,
        rivals: [[{ level: 'aisbf-2' }, { level: 'aisbf-3' }, { level: 'beta' }]],
      },
    ]);
  });

  it('a rejected key is no chance', () => {
    const rejected = betaFails(['aisbf-2', 'aisbf-3'], answered(500, { detail: 'Error code: 401 - no' }));
    expect(named(findingsWith(rejected, fewCalls))).toEqual(['node-cannot-reach-provider: node aisbf-2, node aisbf-3, provider beta']);
  });
});

describe('what works outranks the majority', () => {
  it.each([
    { side: 'the majority', failing: ['aisbf-2', 'aisbf-3'] },
    { side: 'the minority', failing: ['aisbf-1'] },
  ])('aisbf-1 has another endpoint, and chats fail on $side', ({ failing }) => {
    const findings = findingsWith([otherEndpoint('aisbf-1', 'beta'), ...betaFails(failing)]);
    expect(named(findings)).toEqual([`node-config-differs: ${failing.map((node) => `node ${node}`).join(', ')}`]);
    expect(findings[0]?.evidence.facts.join()).toMatch(/beta\.internal\S* on aisbf-2 and aisbf-3, \S*beta-eu\.internal\S* on aisbf-1/);
  });

  it('between two nodes, which have no majority', () => {
    const two = { cluster: ({ nodes }) => ({ nodes: nodes.slice(0, 2) }) } satisfies Changes;
    expect(named(findingsWith([otherEndpoint('aisbf-1', 'beta'), ...betaFails(['aisbf-2'])], two))).toEqual([
      'node-config-differs: node aisbf-2',
    ]);
  });

  it('but not for a setting of another provider', () => {
    const findings = findingsWith([otherEndpoint('aisbf-1', 'gamma'), ...betaFails(['aisbf-2', 'aisbf-3'])]);
    expect(named(findings)).toContain('node-config-differs: node aisbf-1');
    expect(findings).toHaveLength(2);
  });
});

describe('nodes are stale if the stores disagree with them', () => {
  const unknown = instead(withModel(/alice-home/), answered(400, { detail: "User provider 'alice-home' not found" }));
  const checks = [...CHECKS, 'shared-database'];

  it('a row that no node knows is infrastructure', () => {
    expect(findingsWith([unknown], { checks })).toMatchObject([{ id: 'node-stale-user-config', fix: 'infrastructure' }]);
  });

  it('a change of route policy says that MySQL was not read', () => {
    const [finding] = findingsWith([unknown]);
    expect(finding).toMatchObject({ id: 'route-missing', fix: 'route-policy' });
    expect(finding?.evidence.facts.join()).toContain('user_providers in MySQL was not read');
  });
});

describe('one cause is one finding', () => {
  const noScope = (user: string): Edit => {
    const refused = patched(http({ identity: user }), () => ({ status: 403, body: '{"error":"This token does not have API access."}' }));
    const storedAsMcp = rewritten(
      ({ key }) => key.includes(`whose token ${user} has`),
      (response) => (response.kind === 'sql' ? { ...response, rows: response.rows.map((row) => ({ ...row, scope: 'mcp' })) } : undefined),
    );
    return (stored) => refused(stored) ?? storedAsMcp(stored);
  };
  const waiverFor = (culprit: string) => ({ finding: 'token-lacks-scope', culprits: [culprit], reason: 'known', expires: '2999-01-01' });
  const users = (names: readonly string[], waived: readonly string[] = []) =>
    findingsWith(names.map(noScope), { checks: ['identities'], cluster: () => ({ waivers: waived.map(waiverFor) }) });

  it('for several users', () => {
    expect(users(['alice', 'bob'])).toMatchObject([{ title: 'The tokens of "alice" and "bob" lack the API scope' }]);
  });

  it('which needs the waivers of all of them', () => {
    expect(users(['alice', 'bob'], ['alice'])).toEqual(users(['alice', 'bob']));
    expect(users(['alice', 'bob'], ['alice', 'bob'])).toMatchObject([{ waived: { reason: 'known' } }]);
  });

  it('of which a waiver may cover one, and a baseline the other', () => {
    const run = diagnosedWith({
      edits: ['alice', 'bob'].map(noScope),
      checks: ['identities'],
      cluster: () => ({ waivers: [waiverFor('alice')] }),
    });
    const baseline = { name: 'monday', ...diagnosedWith({ edits: [noScope('bob')], checks: ['identities'] }) };
    expect(applyBaseline(run.findings, baseline, new Date(), run)).toMatchObject([{ waived: { baseline: 'monday' } }]);
  });

  it('which a baseline knows in parts or as a whole, but not for a further user', () => {
    const [alice, bob, together] = [users(['alice']), users(['bob']), users(['alice', 'bob'])];
    const isKnown = (now: typeof alice, findings: typeof alice) =>
      applyBaseline(now, { name: '', findings }, new Date())[0]?.waived !== null;
    expect([isKnown(together, [...alice, ...bob]), isKnown(alice, together), isKnown(together, alice)]).toEqual([true, true, false]);
    expect(includesFinding(together.map(fingerprintOf).join(), alice.map(fingerprintOf).join())).toBe(true);
  });
});

describe('what the record knows', () => {
  it("an error object in a 200 is the provider's error, with its class", () => {
    const inSuccess = answered(200, { choices: null, error: { message: 'Top up first.', code: 402 } });
    const [finding, ...others] = findingsWith(betaFails(['aisbf-1', 'aisbf-2', 'aisbf-3'], inSuccess));
    expect(others).toEqual([]);
    expect(finding).toMatchObject({
      title: 'Provider beta returns a quota or credit error',
      evidence: { quote: expect.stringContaining('Top up first.') },
    });
  });

  it.each([
    ['refused', 'ss -ltnp'],
    ['reset', 'PROXY protocol'],
    ['connect-timeout', 'drops packets'],
  ] as const)('requests to the balancer that are lost as %s lead to %s', (errorClass, advice) => {
    const [finding] = findingsWith([instead(http({ balancer: true }), lost(errorClass))]);
    expect(finding?.firstCheck).toContain(advice);
  });

  it('a 405 that a node writes only behind the balancer leads to the path and the method', () => {
    const wrongMethod = patched(http({ balancer: true, chat: true }), () => ({ status: 405, body: '{"detail":"Method Not Allowed"}' }));
    expect(findingsWith([wrongMethod])[0]?.firstCheck).toContain('may alter its path or its method');
  });
});
