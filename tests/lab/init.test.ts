import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { aWorkspace } from '../cli/command-line.js';
import { observedBriefly } from '../support/observed-briefly.js';

test('init --from writes a file with which a healthy cluster passes', async () => {
  await using workspace = await aWorkspace();
  await using lab = await startLab({ nodes: 3, engine: 'native' });
  const urls = lab.nodes.map(({ url }) => url);
  const args = ['--token-env', 'AISBF_TOKEN_OPS', '--user', 'probe', '--user-token-env', 'AISBF_TOKEN_PROBE', '--dedicated-user'];
  const stores = ['--mysql-url-env', 'AISBF_MYSQL_URL', '--redis-url-env', 'AISBF_REDIS_URL', '--response-prefix', 'aisbf:prod:response:'];
  const result = await workspace.runWith(lab.env, 'init', '--from', ...urls, '--entry', lab.balancer.url, ...args, ...stores);
  expect(result, result.stderr).toMatchObject({ exitCode: 0 });
  const file = readFileSync(join(workspace.folder, 'aisbf-check.yaml'), 'utf8');
  // The balancer's node names appear in no node address, so init matches them by the address that each node reports for itself.
  urls.forEach((url, index) => void expect(file).toContain(`{ id: "aisbf-${index + 1}", url: "${url}" }`));
  expect(file).toContain('upstreamHeader: "x-aisbf-upstream"');
  expect(file).toContain('cachePrefix: "aisbf:prod:"');
  expect(file).toContain('role: user, harness: true');
  expect(file).toContain('model: "autoselect/chat-default"');
  for (const value of Object.values(lab.env).filter((secret) => secret.length > 20)) expect(file).not.toContain(value);
  await workspace.write('aisbf-check.yaml', observedBriefly(file));
  const diagnosed = await workspace.runWith(lab.env, 'diagnose', '--allow', 'spends');
  expect(diagnosed, diagnosed.stdout).toMatchObject({ exitCode: 0 });

  // Global routes are called as the given user, unless the node says that it is no admin.
  for (const [user, caller] of Object.entries({ admin: 'admin', alice: 'ops' })) {
    const tokens = ['--token-env', 'AISBF_TOKEN_OPS', '--user', user, '--user-token-env', `AISBF_TOKEN_${user.toUpperCase()}`];
    await workspace.runWith(lab.env, 'init', `${user}.yaml`, '--from', ...urls, ...tokens);
    expect(readFileSync(join(workspace.folder, `${user}.yaml`), 'utf8')).toContain(`"autoselect/chat-default", identities: ["${caller}"]`);
  }
});
