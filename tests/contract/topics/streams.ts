import { describe, expect, it } from 'vitest';
import { noteAndCompare } from '../support/note.js';
import type { Response, Subject } from '../support/subject.js';

const lines = ({ text }: Response): readonly string[] => text.split('\n').filter((line) => line !== '');
const EVENTS = /^text\/event-stream/;

/** Tests streams, which have status 200 even if they fail (docs/internals/aisbf 1.6, 12.B 10). */
export function streamsContract(subject: () => Subject): void {
  const stream = (provider: string): Promise<Response> => subject().chat({ model: `${provider}/chat-model`, more: { stream: true } });

  describe('streams', () => {
    it('a kilo provider streams completely and ends with [DONE]', async () => {
      const response = await stream('beta');
      expect(response.status).toBe(200);
      expect(response.headers['content-type']).toMatch(EVENTS);
      expect(lines(response).at(-1)).toBe('data: [DONE]');
      expect(response.text).toMatch(/"finish_reason": ?"stop"/);
    });

    it('a rotation over a kilo provider ends with [DONE] too', async () => {
      const response = await subject().chat({ model: 'rotation/coding-quick', more: { stream: true } });
      expect(response.status).toBe(200);
      expect(response.headers['content-type']).toMatch(EVENTS);
      expect(lines(response).at(-1)).toBe('data: [DONE]');
    });

    it('an ollama provider streams one line with an error', async () => {
      const response = await stream('gamma');
      expect(response.status).toBe(200);
      expect(lines(response)).toEqual([expect.stringMatching(/^data: \{"error": ?"name 'logging' is not defined"\}$/)]);
      await subject().waitForRecovery('gamma');
      noteAndCompare(subject(), lines(response).join(' '));
    });

    it('a rejected stream has status 200 and one error line, and starts a cooldown on every node at once', async ({ skip }) => {
      skip(subject().has('rejections-not-counted'), 'on this release it counts only 2');
      const { lab, second } = subject();
      await lab.upstreams.behave('beta', { kind: 'status', status: 400 });
      const refused = await stream('rests-by-stream');
      const elsewhere = await subject().chat({ model: 'rests-by-stream/chat-model', on: second });
      await lab.upstreams.revert();
      expect(refused.status).toBe(200);
      expect(lines(refused)).toEqual([expect.stringMatching(/^data: \{"error":/)]);
      expect(elsewhere.status).toBe(503);
    });

    it('a truncated stream has status 200 and no finish_reason', async () => {
      const { lab } = subject();
      await lab.upstreams.behave('beta', { kind: 'truncated-stream' });
      const cut = await stream('beta');
      await lab.upstreams.revert();
      expect(cut.status).toBe(200);
      expect(cut.text).not.toMatch(/"finish_reason": ?"stop"/);
      await subject().waitForRecovery('beta');
    });
  });
}
