import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { SPARES } from '../support/spares.js';
import type { Subject } from '../support/subject.js';

/** Tests the differences between releases (docs/internals/aisbf 12.A, D4, D5, D8). */
export function releasesContract(subject: () => Subject): void {
  const has = (quirk: string): boolean => subject().has(quirk);

  describe('differences between releases', () => {
    it('from 0.99.92 on, the 503 of a provider in cooldown names the provider and the reason', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('gamma', { kind: 'status', status: 500 });
      for (let turn = 0; turn < 2; turn += 1) await subject().chat({ model: 'rests-named/chat-model' });
      const resting = await subject().chat({ model: 'rests-named/chat-model' });
      await lab.upstreams.revert();
      expect(resting.status).toBe(503);
      const words = has('unavailable-says-nothing')
        ? /^Provider temporarily unavailable$/
        : /^Provider 'rests-named' is in failure cooldown for another \d+s$/;
      expect(z.object({ detail: z.string() }).parse(resting.json).detail).toMatch(words);
    });

    it('from 0.99.92 on, a direct call passes on the 429 of an upstream', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('alpha', { kind: 'status', status: 429, retryAfter: 1 });
      const limited = await subject().chat({ model: 'alpha/chat-model' });
      await lab.upstreams.revert();
      expect(limited).toMatchObject({ status: has('upstream-429-is-500') ? 500 : 429, json: { detail: expect.stringContaining('429') } });
      await subject().waitForRecovery('alpha');
    });

    it('from 0.99.92 on, listed models have max_request_tokens', async () => {
      const { json } = await subject().get('/api/models');
      const { data } = z.object({ data: z.array(z.looseObject({ type: z.string() })) }).parse(json);
      const providers = data.filter(({ type }) => type === 'provider');
      expect(providers.length).toBe(subject().lab.spec.providers.length + SPARES.length);
      expect(providers.map((model) => 'max_request_tokens' in model)).toEqual(providers.map(() => !has('models-lack-request-limit')));
    });
  });
}
