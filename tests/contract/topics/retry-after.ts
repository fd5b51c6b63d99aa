import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { listenOnLoopback } from '../../../packages/lab/src/components/net/http-server.js';
import type { Subject } from '../support/subject.js';
import { exchange, SDK_TYPES } from '../support/typed-routes.js';

const inAnHour = new Date(Date.now() + 3_600_000).toUTCString();

/** Tests how a node repeats a call whose response asks for a delay (docs/internals/aisbf 1.6). */
export function retryAfterContract(subject: () => Subject): void {
  const askForDelay = (retryAfter: number, status = 429) => subject().lab.upstreams.behave('beta', { kind: 'status', status, retryAfter });

  describe('Retry-After', () => {
    afterEach(() => subject().lab.upstreams.revert());

    it.each(SDK_TYPES)('%s is not called again if it asks for more than 120 s', async (type) => {
      await askForDelay(121, 503);
      expect(await exchange(subject(), `typed-${type}/m`)).toMatchObject({ status: subject().statusAfter(503), received: { length: 1 } });
    });

    it('nor is a stream of codex repeated then', async () => {
      await askForDelay(121);
      const { text, received } = await exchange(subject(), 'typed-codex/m', { stream: true });
      expect([text, received.length]).toEqual([expect.stringContaining('Error code: 429'), 1]);
    });

    it('the node waits twice for a short delay', async () => {
      await askForDelay(1);
      const startedAt = performance.now();
      expect((await exchange(subject(), 'typed-kilo/m')).received).toHaveLength(3);
      expect(performance.now() - startedAt).toBeGreaterThan(1950);
    });

    it('the node is still waiting for 120 s when another node has made all its attempts', async () => {
      const { lab, second } = subject();
      await askForDelay(120);
      const callsBefore = await lab.upstreams.count('beta');
      const waiting = exchange(subject(), 'typed-kilo/m').then(
        () => 'the node responded',
        () => 'the node was killed',
      );
      await expect.poll(() => lab.upstreams.count('beta'), { timeout: 30_000 }).toBeGreaterThan(callsBefore);
      // These attempts take longer than the 1.5 s for which a node waits of its own accord.
      await lab.upstreams.behave('beta', { kind: 'status', status: 503, retryAfter: 1 });
      await subject().chat({ model: 'beta/chat-model' });
      const calls = (await lab.upstreams.count('beta')) - callsBefore;
      await second.kill();
      await second.start();
      await lab.upstreams.revert();
      await subject().waitForRecovery('beta');
      expect([await waiting, calls]).toEqual(['the node was killed', 1 + 3]);
    });

    // The lab's providers send only seconds.
    it.each([
      ['a date in an hour', { 'retry-after': inAnHour }, 1],
      ['retry-after-ms above 120 s', { 'retry-after-ms': '121000' }, 1],
      ['a short retry-after-ms beside a long Retry-After', { 'retry-after-ms': '10', 'retry-after': '200' }, 3],
    ])('the attempts after %s', async (_title, headers, attempts) => {
      let calls = 0;
      const server = await listenOnLoopback((_request, response) => {
        calls += 1;
        response.writeHead(503, headers).end('{}');
      });
      const wire = subject().second.egress.wire('beta.internal');
      onTestFinished(() => server.close());
      onTestFinished(() => wire.revert());
      wire.divert({ host: '127.0.0.1', port: server.port }, 1);
      expect([(await exchange(subject(), 'typed-kilo/m')).status, calls]).toEqual([subject().statusAfter(503), attempts]);
    });
  });
}
