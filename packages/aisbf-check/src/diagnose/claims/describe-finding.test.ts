import { describe, expect, it } from 'vitest';
import type { Suspect } from '../../model/finding.js';
import { describeFinding } from './describe-finding.js';
import type { NamedFinding } from './named-finding.js';

const balancer: Suspect = { factor: 'entry', level: 'balancer' };
const nodes = (...levels: readonly string[]): readonly Suspect[] => levels.map((level) => ({ factor: 'node', level }));

describe('a finding is stated in the wording of its definition', () => {
  const revoked: NamedFinding = { id: 'node-keeps-revoked-tokens', values: { seconds: 5 } };

  it('for one suspect', () => {
    expect(describeFinding(revoked, nodes('a'))).toEqual({
      id: 'node-keeps-revoked-tokens',
      title: 'a still accepts a token 5 s after it was revoked',
      severity: 'critical',
      symptom: 'token-works-here-not-there',
      layer: 'auth',
      fix: 'infrastructure',
      firstCheck:
        'Look for a token cache on or in front of a: a proxy, or a local patch. Restart it; until then do not rely on revocation.',
    });
  });

  it('for everything', () => {
    expect(describeFinding(revoked, [{ factor: 'everything', level: '*' }]).title).toBe(
      'Every node still accepts a token 5 s after it was revoked',
    );
  });

  it('for several: three names at most in a title, all of them in the first check, and the balancer is not counted', () => {
    const titles = [nodes('a'), nodes('a', 'b'), nodes('a', 'b', 'c'), nodes('a', 'b', 'c', 'd')].map((suspects) =>
      describeFinding({ id: 'balancer-cannot-reach-node' }, [balancer, ...suspects]),
    );
    expect(titles.map(({ title }) => title)).toEqual([
      'The balancer cannot reach a, which is healthy',
      'The balancer cannot reach a and b, which are healthy',
      'The balancer cannot reach a, b and c, which are healthy',
      'The balancer cannot reach a and 3 others, which are healthy',
    ]);
    expect(titles[3]?.firstCheck).toContain('send a request to a, b, c and d at the address');
  });

  it('a variant changes what it names, and nothing else', () => {
    const [usual, redis] = ([undefined, 'redis'] as const).map((variant) =>
      describeFinding({ id: 'clock-skew', variant, values: { skew: '9 s ahead of' } }, [{ factor: 'store', level: 'redis' }]),
    );
    expect(usual?.layer).toBe('node');
    expect(redis).toEqual({ ...usual, layer: 'cache' });
  });

  it('a suspect whose name has braces is not treated as a placeholder', () => {
    expect(describeFinding({ id: 'route-missing', values: { model: '{suspect}$&' } }, [{ factor: 'route', level: 'r' }]).title).toBe(
      'No node has the route r ({suspect}$&)',
    );
  });
});

it('the compiler demands the placeholders of a definition, its variants, and no others', () => {
  const wrong: readonly NamedFinding[] = [
    // @ts-expect-error a value is missing
    { id: 'node-keeps-revoked-tokens' },
    // @ts-expect-error no text has this placeholder
    { id: 'node-keeps-revoked-tokens', values: { seconds: 5, minutes: 1 } },
    // @ts-expect-error the finding has no such variant
    { id: 'node-unreachable', variant: 'asleep' },
    // @ts-expect-error there is no such finding
    { id: 'node-asleep' },
    // @ts-expect-error the finding has no such variant
    { id: 'node-unreachable', refinement: 'asleep' },
  ];
  expect(wrong).toHaveLength(5);
});
