import { describe, expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { aFinding, cluster, httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import { contractFor } from '../contracts/registry.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import type { Observation, Outcome } from '../model/observation.js';
import type { ResultStatus } from '../model/test-result.js';
import { remarksOf } from './remarks.js';

const remarksWith = (words: string, view: RunView, findings: readonly Finding[] = []): readonly string[] =>
  remarksOf(view, { findings, explained: new Set() }).filter((remark) => remark.includes(words));

describe('the remark on /v1/v1', () => {
  type Call = readonly [Outcome, ResultStatus];
  const SERVED: Call = [answered(200, { data: [{ embedding: [0.5] }] }), 'pass'];
  const NOT_FOUND: Call = [answered(404, { error: 'no such path' }), 'fail'];

  function remarksAfter(calls: readonly Call[], isLab = false): readonly string[] {
    const chat = { kind: 'direct', providers: ['alpha'], isOtherInference: true } as const;
    const request = httpRequest('n1', { method: 'POST', path: '/api/u/app/embeddings', chat });
    const view = viewOf(
      calls.map(([, status], index) => judged({ check: 'specs', part: `spec ${index}` }, status, '', [`call ${index}`])),
      calls.map(([outcome], index) => ({ ...observed({ ...request, key: `call ${index}` }), outcome })),
    );
    const ctx = { ...view.ctx, cluster: { ...cluster, isLab }, contract: contractFor('aisbf-0.99', '0.100.0') };
    return remarksWith('/v1/v1', { ...view, ctx });
  }

  test.each<[string, Call]>([
    ['that passed', SERVED],
    ['that a provider served, although their spec failed', [SERVED[0], 'fail']],
    ['that were refused as their spec expects', [answered(403, { detail: 'Access denied' }), 'pass']],
  ])('is left out for embeddings %s', (_, call) => expect(remarksAfter([call])).toEqual([]));

  test.each<[string, readonly Call[]]>([
    ['got 404', [NOT_FOUND]],
    ['got 404 from one of two providers', [SERVED, NOT_FOUND]],
    ['were not sent', [[{ kind: 'withheld', because: 'effect-not-allowed', detail: 'needs --allow spends' }, 'not-evaluated']]],
  ])('stays for embeddings that %s', (_, calls) => expect(remarksAfter(calls)).toHaveLength(1));

  test('stays in a lab, whose providers accept that path', () => {
    expect(remarksAfter([SERVED], true)).toEqual([expect.stringContaining('test it on your real cluster too')]);
  });
});

describe('the remark on a provider that blocks its nodes', () => {
  const COMPLETION = { choices: [{ message: { role: 'assistant', content: 'ok' }, finish_reason: 'stop' }] };

  function runWithChatsOf(durationMs: number, status: ResultStatus = 'pass'): RunView {
    const chatOn = (node: string): Observation => ({
      ...observed(
        httpRequest(node, {
          key: `chat on ${node}`,
          factors: { node, provider: 'alpha' },
          body: { messages: [{ role: 'user', content: node }] },
          chat: { kind: 'direct', providers: ['alpha'] },
        }),
      ),
      outcome: answered(200, COMPLETION),
      durationMs,
      sideProbe: { atMs: 1000, waitedMs: durationMs - 1000 },
    });
    const quickRead = { ...observed(httpRequest('n1')), outcome: answered(200, {}) };
    return viewOf([judged({ check: 'specs', node: 'n1' }, status, '')], [quickRead, chatOn('n1'), chatOn('n2')]);
  }

  test('is left out of a green run whose chats take a few seconds', () => {
    expect(remarksWith('block', runWithChatsOf(3000))).toEqual([]);
  });

  test('stays if the block is long, or may explain a finding or a missing result', () => {
    expect(remarksWith('block', runWithChatsOf(12_000))).toEqual([expect.stringContaining('alpha take at least 12 s')]);
    expect(remarksWith('block', runWithChatsOf(3000), [aFinding()])).toHaveLength(1);
    expect(remarksWith('block', runWithChatsOf(3000, 'unknown'))).toHaveLength(1);
  });
});
