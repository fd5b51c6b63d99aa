import { afterEach, describe, expect, it } from 'vitest';
import { send } from '../../../packages/lab/src/support/send.js';
import type { Subject } from '../support/subject.js';
import { ask, scriptedRepliesContract } from './scripted-replies.js';

/** Tests what each type of provider, and a rotation, make of scripted replies. It needs the typed routes. */
export function typedRepliesContract(subject: () => Subject, statusAfterBreak: number): void {
  const node = () => {
    const { lab, second } = subject();
    return { clientOptions: lab.clientOptions('ops', { on: second.id }), script: lab.upstreams.script };
  };

  describe('scripted replies', () => {
    afterEach(async () => {
      await node().script([]);
      await subject().lab.internals.providerSettings.endDelays();
      await send(subject().second.url);
    });

    scriptedRepliesContract(node, { model: 'typed-kilo/m', statusAfterBreak });
    scriptedRepliesContract(node, { model: 'typed-codex/m', statusAfterBreak, blocks: true });
    scriptedRepliesContract(node, { model: 'rotation/typed', statusAfterBreak: 429, blocks: true });

    it('ollama passes on the usage, but always ends with stop', async () => {
      await node().script([{ finishReason: 'length', usage: { promptTokens: 7, completionTokens: 2 } }]);
      expect(await ask(node().clientOptions, 'typed-ollama/m', false)).toMatchObject({ finishReason: 'stop', usage: [7, 2, 9] });
    });

    it('a stalled stream of codex gives no word of a short start, and blocks the node', async () => {
      await node().script([{ stallAfterChunks: 2 }]);
      expect(await ask(node().clientOptions, 'typed-codex/m', true, 2000)).toMatchObject({ text: '', failure: 'idle' });
      await expect(send(subject().second.url, { timeoutMs: 500 })).rejects.toMatchObject({ code: 'UND_ERR_HEADERS_TIMEOUT' });
    });
  });
}
