import { startFakeAisbf } from 'fake-aisbf';
import { expect, test } from 'vitest';
import { aWorkspace } from '../../cli/command-line.js';
import { shown } from '../../support/shown.js';

test.each([
  ['with spends', ['--allow', 'spends'], 'pass', 1],
  ['without it', [], 'not-evaluated', 0],
])("the reference's check that chats, %s", async (_name, options, verdict, chats) => {
  await using node = await startFakeAisbf({ models: ['alpha/chat-model'] });
  await using place = await aWorkspace();
  await place.write('checks/reports-usage.ts', shown('docs/reference/api.md', 'chatRequest'));
  const identities = [{ id: 'ops', kind: 'global', token: `\${TOKEN}` }];
  await place.write('aisbf-check.yaml', JSON.stringify({ nodes: [node.url], identities }));
  const { stdout } = await place.runWith({ TOKEN: node.globalToken }, 'diagnose', '--check', 'reports-usage', '--json', ...options);
  expect(JSON.parse(stdout).checks).toMatchObject([{ id: 'reports-usage', verdict }]);
  expect(node.requests()).toHaveLength(chats);
});
