import { compact } from 'es-toolkit';
import { describe, expect, it } from 'vitest';
import { type Edit, http, instead, sql, type Where } from '../../../testing/stored/edits.js';
import { lost, unknownToken } from '../../../testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import { catalogue, definitionOf } from './catalogue.js';

// A finding must not list a likely cause that the evidence of the run rules out.

const findingsWith = (checks: readonly string[], ...edits: readonly Edit[]) =>
  diagnosedWith({ checks, edits }).findings.map(({ title, likely = [] }) => ({ title, causes: likely.map(({ cause }) => cause) }));

describe('a node that rejects every token', () => {
  const toNode = http({ node: 'aisbf-2' });
  const withToken: Where = (request, one) => toNode(request, one) && request.kind === 'http' && request.bearer.kind !== 'none';
  const checks = ['identities'];

  it('gets its own title if it reports an unknown token for a request without one', () => {
    expect(findingsWith(checks, instead(toNode, unknownToken))).toEqual([
      { title: 'aisbf-2 reports an unknown token even for requests without one', causes: [] },
    ]);
  });

  it('keeps the proxy as one likely cause if it notices a missing token', () => {
    expect(findingsWith(checks, instead(withToken, unknownToken))).toEqual([
      { title: 'aisbf-2 recognises none of the declared tokens', causes: expect.arrayContaining([expect.stringContaining('a proxy')]) },
    ]);
  });
});

describe('a balancer that does not respond', () => {
  const checks = ['node-health', 'balancer-parity', 'route-matrix'];
  const toBalancer = http({ balancer: true });

  it('is not suspected to be down if its name does not resolve', () => {
    expect(findingsWith(checks, instead(toBalancer, lost('dns')))).toEqual([
      {
        title: "The balancer's host name does not resolve from here",
        causes: [expect.stringContaining('DNS record'), expect.stringContaining('name server')],
      },
    ]);
  });

  it('may be down if it refuses connections', () => {
    expect(findingsWith(checks, instead(toBalancer, lost('refused')))).toEqual([
      { title: 'The balancer does not respond from here', causes: expect.arrayContaining([expect.stringContaining('is down')]) },
    ]);
  });
});

describe('a MySQL that is unreachable from here', () => {
  const checks = ['identities', 'shared-database', 'route-matrix'];
  const title = 'The shared MySQL is unreachable from here';
  const refusedAt =
    (atMs: number): Edit =>
    (one) =>
      sql()(one.question, one) ? { outcome: lost('store-refused'), atMs, durationMs: 1 } : undefined;

  it('is not suspected to be down if nodes serve users afterwards', () => {
    expect(findingsWith(checks, refusedAt(0))).toEqual([
      { title, causes: [expect.stringContaining('only this machine'), expect.stringContaining('a dead address')] },
    ]);
  });

  it('may be down if nodes served users only before', () => {
    expect(findingsWith(checks, refusedAt(3_600_000))).toEqual([{ title, causes: expect.arrayContaining(['MySQL is down']) }]);
  });
});

it('words the test of each likely cause as an instruction', () => {
  const wordings = catalogue.flatMap((definition) => [definition, ...Object.values(definition.variants ?? {})]);
  const checks = wordings.flatMap(({ likely }) => compact(likely ?? []).map(({ check }) => check));
  expect(checks.length).toBeGreaterThan(100);
  expect(checks.filter((check) => !/^(check|compare|look|read|repeat|run|search|send|try) /.test(check))).toEqual([]);
});

it.each([
  ['no-node-uses-the-cache', /^Check that response_cache\.backend /],
  ['node-on-another-database', /mysql_database/],
])('the advice of %s names the setting that is most often wrong', (id, setting) => {
  const { firstCheck, variants = {} } = definitionOf(id);
  expect([firstCheck, ...Object.values(variants).map((variant) => variant.firstCheck)]).toContainEqual(expect.stringMatching(setting));
});
