import { expect, test } from 'vitest';
import { startedText } from './started-text.js';

const node = {
  url: 'http://127.0.0.1:17765',
  globalToken: 'global-token',
  models: ['alpha/chat-model', 'rotation/chat'],
  user: { name: 'alice', token: 'alice-token', models: ['user-provider/personal'] },
};

test('prints the URL, tokens, models and an example request', () => {
  expect(startedText(node)).toMatchInlineSnapshot(`
    "Fake AISBF node: http://127.0.0.1:17765

      global token   global-token
      models         alpha/chat-model
                     rotation/chat

      user           alice, below /api/u/alice/
      user token     alice-token
      models         user-provider/personal

      curl -s http://127.0.0.1:17765/api/v1/chat/completions \\
        -H 'Authorization: Bearer global-token' \\
        -H 'Content-Type: application/json' \\
        -d '{"model":"rotation/chat","messages":[{"role":"user","content":"Hello"}]}'

    Ctrl-C stops it.
    "
  `);
});

test('uses the first model if there is no rotation, and escapes a quote in its name', () => {
  expect(startedText({ ...node, models: ["alpha/it's"] })).toContain(`{"model":"alpha/it'\\''s"`);
});
