import { describe, expect, test } from 'vitest';
import { type Diagnosed, diagnosed, named } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, patched } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import { remarksOf } from '../../report/remarks.js';

/** Lets `/health` list these locks on one node, or on all. */
function listingLocks(names: readonly string[], node?: string): Edit {
  const providers = Object.fromEntries(names.map((name) => [name, { status: 'needs_reauth', upstream_status: 401 }]));
  const body = JSON.stringify({ status: 'degraded', providers });
  return patched(http({ path: '/health', ...(node !== undefined && { node }) }), ({ status }) => (status === 200 ? { body } : {}));
}

function diagnosedWith(name: string, edit?: Edit): Diagnosed {
  const record = stored(name);
  return diagnosed({ ...record, observations: record.observations.map((one) => ({ ...one, ...edit?.(one) })) });
}

describe('the advice for a lock', () => {
  const END_FIRST = { fix: 'infrastructure', firstCheck: expect.stringMatching(/^End the lock on n1: stop the node/) };

  test('begins with its end if only one node has it, and says nothing of a key that no chat has tried', () => {
    const { findings } = diagnosed(stored('unused-provider-locked@0.100.0'));
    expect(findings).toMatchObject([END_FIRST, END_FIRST]);
    expect(JSON.stringify(findings)).not.toContain('key works');
  });

  test('suspects the key if every node has it', () => {
    expect(diagnosedWith('healthy@0.100.0', listingLocks(['old'])).findings).toMatchObject([{ id: 'provider-locked', fix: 'credentials' }]);
  });

  test('is that for a rejected key if the other nodes are denied too', () => {
    const { findings } = diagnosedWith('provider-401@0.100.0', listingLocks(['main'], 'n1'));
    expect(findings).toMatchObject([{ id: 'provider-rejects-calls', fix: 'credentials' }]);
  });
});

test("the locks of undeclared users' own providers give one remark, and a shared provider keeps its warning", () => {
  const { view, ...diagnosis } = diagnosedWith('healthy@0.100.0', listingLocks(['u7:openai', 'u9:openai', 'old'], 'n1'));
  expect(named(diagnosis.findings)).toEqual(['provider-locked: node n1, provider old']);
  const remarks = remarksOf(view, diagnosis).filter((remark) => remark.includes('degraded'));
  expect(remarks).toEqual([expect.stringContaining('u7:openai and u9:openai')]);
});

describe('a balancer that has no server left', () => {
  const factsOnHealth = (name: string, edit?: Edit) =>
    (diagnosedWith(name, edit).findings.find(({ layer }) => layer === 'balancer') ?? expect.unreachable()).evidence.facts.filter((fact) =>
      fact.includes('/health'),
    );

  test("has in its finding what the nodes' /health said", () => {
    expect(factsOnHealth('balancer-ejects-every-node@earlier', listingLocks(['u7:openai']))).toEqual([
      expect.stringContaining('/health says "degraded" on aisbf-1, aisbf-2 and aisbf-3:'),
    ]);
    expect(factsOnHealth('balancer-ejects-every-node@earlier', listingLocks(['old'], 'aisbf-2'))).toEqual([
      expect.stringContaining('"degraded" on aisbf-2, and "ok" on aisbf-1 and aisbf-3'),
    ]);
  });

  test('has no such fact without a lock, and nor has a balancer with another fault', () => {
    expect(factsOnHealth('balancer-ejects-every-node@earlier')).toEqual([]);
    expect(factsOnHealth('balancer-rejects-everyone@current', listingLocks(['old']))).toEqual([]);
  });
});

test.each(['rotation', 'autoselect', 'direct'])('a lock on one node explains the tests that were withheld on the others: %s', (route) => {
  const { findings } = diagnosed(stored(`node-locked-provider@${route}`));
  expect(named(findings)).toEqual(['provider-locked: node web-2, provider north']);
  expect(findings[0]).toMatchObject({ severity: 'error', fix: 'infrastructure' });
  expect(findings[0]?.evidence.facts.join()).not.toMatch(/key works|cooldown/);
});

test('a link that a chat has shown to be cut must be repaired before the next run', () => {
  const factsOf = (name: string) => diagnosed(stored(name)).findings.flatMap(({ evidence }) => evidence.facts);
  expect(factsOf('cut-link-without-listing')).toContainEqual(expect.stringMatching(/^repair this link before the next run: web-2/));
  expect(factsOf('node-cannot-reach-provider@current').join()).not.toContain('before the next run');
});
