import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { listenOnLoopback } from '../../../packages/lab/src/components/net/http-server.js';
import { providerOf } from '../../../packages/lab/src/topology/spec.js';
import { expectGateToAgree, RIGHT_REPLY, specOn, startTurnsLab } from '../../diagnosis/turns/oracle.js';

const chatSchema = z.looseObject({ model: z.string(), max_tokens: z.number().nullish() });

/** The providers of a lab ignore `max_tokens`. This one cuts its reply off, and counts a word as a token. */
const startCuttingProvider = () =>
  listenOnLoopback(async (request, response) => {
    const chat = request.method === 'POST' ? chatSchema.parse(await json(request)) : undefined;
    const words = RIGHT_REPLY.split(' ').slice(0, chat?.max_tokens ?? undefined);
    const content = words.join(' ');
    const choices = [{ index: 0, message: { role: 'assistant', content }, finish_reason: content === RIGHT_REPLY ? 'stop' : 'length' }];
    const usage = { prompt_tokens: 9, completion_tokens: words.length, total_tokens: 9 + words.length };
    const completion = { id: 'chatcmpl-cut', object: 'chat.completion', created: 1, model: chat?.model, choices, usage };
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(chat === undefined ? { data: [] } : completion));
  });

it('a member gets the token limit that its rotation raises', async () => {
  const { port, close } = await startCuttingProvider();
  onTestFinished(close);
  await using turnsLab = await startTurnsLab(
    { limited: { 'oak/large': 10, 'elm/large': 10 } },
    { lab: { nodeKind: 'real' }, provider: { default_max_tokens: 2 }, member: { max_tokens: 200 } },
  );
  const { host } = providerOf(turnsLab.lab.spec, 'elm');
  for (const { egress } of turnsLab.lab.nodes) egress.setHost(host, { host: '127.0.0.1', port });
  const { document, share } = await expectGateToAgree(turnsLab, 'limited', [], { specs: [specOn('limited')] });
  expect({ share, findings: document.findings }).toEqual({ share: 0, findings: [] });
  expect(document.remarks).toBeUndefined();
});
