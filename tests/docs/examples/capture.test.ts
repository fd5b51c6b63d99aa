import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { startFakeAisbf } from 'fake-aisbf';
import { expect, test } from 'vitest';
import { aWorkspace } from '../../cli/command-line.js';
import { shown } from '../../support/shown.js';

const root = join(import.meta.dirname, '../../..');

test('the recipe captures each distinct chat of an application, and a spec sends it again', async () => {
  await using node = await startFakeAisbf({ responseCache: false });
  await using place = await aWorkspace();
  const chat = { model: 'beta/chat-model', messages: [{ role: 'user', content: 'Where is my refund?' }], temperature: 0.3 };
  await place.write('capture.mjs', shown('docs/real-requests.md', 'function capture'));
  await place.write(
    'application.mjs',
    `import OpenAI from '${import.meta.resolve('openai')}';
    import { capture } from './capture.mjs';
    const openai = new OpenAI({ ...${JSON.stringify(node.clientOptions())}, fetch: capture });
    await openai.models.list();
    for (const _ of [1, 2]) await openai.chat.completions.create(${JSON.stringify(chat)});`,
  );
  await execa(process.execPath, ['application.mjs'], { cwd: place.folder });
  const files = await readdir(join(place.folder, 'specs/requests'));
  expect(files).toHaveLength(1);

  node.script([{ when: { contains: 'my refund' }, text: 'In 30 days.' }]);
  const spec = { name: 'refund', as: 'ops', chat: { file: `requests/${files[0]}` }, expect: { content: { contains: '30 days' } } };
  await place.write('specs/refund.yaml', JSON.stringify([spec]));
  const identities = [{ id: 'ops', kind: 'global', token: `\${TOKEN}` }];
  await place.write('aisbf-check.yaml', JSON.stringify({ nodes: [node.url], identities, specs: ['specs/*.yaml'] }));
  const gate = [join(root, 'bin/aisbf-check.js'), 'gate', '--check', 'specs', '--allow', 'spends'];
  const { stdout } = await execa(process.execPath, gate, { cwd: place.folder, env: { TOKEN: node.globalToken } });
  expect(stdout).toContain('Declared tests: 1 of 1 passed');
  expect(node.requests().at(-1)?.body).toMatchObject({ temperature: 0.3 });
});
