import { describe, expect, it } from 'vitest';
import { answered, unanswered } from '../../../testing/checks/outcomes.js';
import { type Script, type Settings, simulate } from '../../../testing/specs/simulate.js';
import type { Outcome } from '../../model/observation.js';

const BROKEN = answered(500, 'Internal Server Error');
const member = (provider: string, fields: object) => ({ provider_id: provider, models: [{ name: `${provider}-model`, ...fields }] });

/** The rotation `even` has a member without `models`, and the autoselect `auto` may choose it. */
const PAGES: Readonly<Record<string, Outcome>> = {
  '/api/rotations': BROKEN,
  '/api/rotations/even': BROKEN,
  '/api/rotations/ranked': answered(200, { providers: [member('alpha', { weight: 9 }), member('beta', { weight: 5 })] }),
  '/api/autoselect': answered(200, { auto: { model_name: 'auto', available_models: [{ model_id: 'ranked' }, { model_id: 'even' }] } }),
};

function stream(model: string, pages: Readonly<Record<string, Outcome>> = {}, settings: Settings = {}) {
  const script: Script = ({ path }) => pages[path] ?? PAGES[path];
  return simulate(`as: ops, chat: { model: "${model}", prompt: hi, stream: true }`, script, settings);
}

describe('if one rotation makes /api/rotations return 500', () => {
  it('a stream to another rotation is sent, and its providers are guarded', () => {
    expect(stream('rotation/ranked').steps.at(-1)?.chat).toMatchObject({ stream: true, providers: ['alpha', 'beta'] });
  });

  it('a model without a weight is still a member', () => {
    const { steps } = stream('rotation/even', { '/api/rotations/even': answered(200, { providers: [member('gamma', {})] }) });
    expect(steps[0]?.chat?.providers).toEqual(['gamma']);
  });

  it('a stream is held back if that rotation reaches an Ollama provider', () => {
    const providers = answered(200, { providers: { alpha: { type: 'ollama', endpoint: null } } });
    const { result, steps } = stream('rotation/ranked', { '/api/v1/providers': providers });
    expect([result.data['because'], steps]).toEqual(['stream-may-harm', []]);
  });

  it.each(['rotation/even', 'autoselect/auto'])('a stream to %s, whose members are unknown, is not sent and does not fail', (model) => {
    const { result, steps } = stream(model);
    expect(result).toMatchObject({ status: 'not-evaluated', reason: expect.stringContaining('/api/rotations returned 500') });
    expect(steps).toEqual([]);
  });

  it('an older record needs no further probe, and its stream does not fail', () => {
    const { result, sent } = stream('rotation/ranked', {}, { probeRevision: 11 });
    expect(result.status).toBe('not-evaluated');
    expect(sent.filter(({ path }) => path.startsWith('/api/rotations/'))).toEqual([]);
  });
});

it.each<[string, string, Outcome, string]>([
  ['/api/rotations', 'is malformed', answered(200, '<html>'), 'not-evaluated'],
  ['/api/v1/providers', 'returns 500', BROKEN, 'not-evaluated'],
  ['/api/rotations', 'gets no response', unanswered('refused'), 'fail'],
])('if %s %s, an unsent stream fails only if the node is down', (path, _what, outcome, status) => {
  expect(stream('rotation/ranked', { [path]: outcome }).result.status).toBe(status);
});
