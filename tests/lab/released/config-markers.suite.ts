import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mapValues, pickBy } from 'es-toolkit';
import { expect, onTestFinished, test } from 'vitest';
import { portOf } from '../../../packages/fake-aisbf/src/net/port-hold.js';
import { DEFAULT_RELEASE } from '../../../packages/fake-aisbf/src/releases.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { send } from '../../../packages/lab/src/support/send.js';
import { alternativesOf, modelsOf } from '../../../packages/lab/src/team-files/aisbf-config/release-models.js';

const MODELS = modelsOf(DEFAULT_RELEASE);
const TYPES = ['kilo', 'ollama', 'google', 'codex', 'coderai', 'claude', 'kiro', 'qwen', 'runpod', 'anthropic', 'groq'];
const PRIVATE = 'PRIVATE';

/** The release reads these fields, so they reach the node. */
const textFields = (model: string, text: string) =>
  mapValues(
    pickBy(MODELS[model]?.properties ?? {}, (field) => alternativesOf(field ?? {}, MODELS).some(({ type }) => type === 'string')),
    () => text,
  );

function filesWith(port: number, credentials: string) {
  const url = `http://127.0.0.1:${port}`;
  const secretUrl = `http://user:${PRIVATE}@127.0.0.1:${port}/${PRIVATE}?key=${PRIVATE}`;
  const secrets = { api_key: PRIVATE, refresh_token: PRIVATE, client_secret: PRIVATE, bridge_token: PRIVATE, password: PRIVATE };
  const unknown = { note: PRIVATE, base_url: secretUrl, headers: { 'x-auth': PRIVATE }, mirrors: [secretUrl] };
  const paths = { credentials_file: credentials, creds_file: credentials, cli_credentials_file: credentials, sqlite_db: credentials };
  const section = {
    ...secrets,
    ...unknown,
    ...paths,
    api_base: secretUrl,
    issuer: secretUrl,
    management_api: secretUrl,
    region: secretUrl,
  };
  const sections = Object.keys(MODELS['ProviderConfig']?.properties ?? {}).filter((key) => key.endsWith('_config'));
  const provider = (type: string) => ({
    ...textFields('ProviderConfig', url),
    ...unknown,
    ...Object.fromEntries(sections.map((key) => [key, section])),
    type,
    endpoint: secretUrl,
    api_key_required: true,
    api_key: PRIVATE,
    models: [{ ...textFields('ProviderModelConfig', url), ...unknown, name: 'chat', default_parameters: { ...secrets, docs: secretUrl } }],
  });
  const member = { ...secrets, ...unknown, provider_id: 'kilo', endpoint: secretUrl, models: [{ ...unknown, name: 'chat', weight: 1 }] };
  const store = { ...unknown, redis_host: '127.0.0.1', redis_port: port, redis_password: PRIVATE, sqlite_path: credentials };
  const mysql = { mysql_host: '127.0.0.1', mysql_port: port, mysql_user: PRIVATE, mysql_password: PRIVATE, mysql_database: PRIVATE };
  const choice = { ...unknown, model_id: 'main', description: url };
  return {
    providers: { ...unknown, providers: Object.fromEntries(TYPES.map((type) => [type, provider(type)])) },
    rotations: { ...unknown, rotations: { main: { ...textFields('RotationConfig', url), ...unknown, providers: [member] } } },
    autoselect: { auto: { ...textFields('AutoselectConfig', url), ...unknown, available_models: [choice] } },
    aisbf: {
      ...unknown,
      server: { protocol: 'https', ssl_certfile: credentials, ssl_keyfile: credentials },
      auth: { enabled: true, tokens: [PRIVATE] },
      mcp: { enabled: true, fullconfig_tokens: [PRIVATE] },
      dashboard: { username: PRIVATE, password: PRIVATE },
      database: { ...store, ...mysql, type: 'mysql' },
      cache: { ...store, ...mysql, type: 'redis' },
      response_cache: { ...store, ...mysql, backend: 'redis' },
      internal_model: { ...unknown, autoselect_model_id: credentials, semantic_vectorization: secretUrl },
      tor: { enabled: true, control_host: '127.0.0.1', control_port: port, control_password: PRIVATE },
      smtp: { enabled: true, host: '127.0.0.1', port, password: PRIVATE },
      oauth2: { google: { enabled: true, client_secret: PRIVATE } },
      payment_gateways: { stripe: { enabled: true, secret_key: PRIVATE, api_url: secretUrl } },
    },
  };
}

test('no address in the files is contacted, and no key, path or unknown field reaches the lab', async () => {
  let connections = 0;
  const trap = createServer((socket) => {
    connections += 1;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  await once(trap, 'listening');
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-files-'));
  onTestFinished(() => {
    trap.close();
    rmSync(folder, { recursive: true });
  });
  const files = filesWith(portOf(trap.address()), join(folder, `${PRIVATE}.json`));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, `${name}.json`), JSON.stringify(content));

  const logged: string[] = [];
  await using lab = await startLab({ config: folder, nodes: 1, nodeKind: 'real', log: (line) => logged.push(line) });
  const statuses = new Map<string, number>();
  for (const model of ['rotation/main', 'autoselect/auto', ...TYPES.map((type) => `${type}/chat`)]) {
    const json = { model, messages: [{ role: 'user', content: model }] };
    statuses.set(model, (await send(`${lab.nodes[0]?.url}/api/v1/chat/completions`, { token: lab.token('ops'), json })).status);
  }

  const written = readdirSync(lab.internals.watchdog.dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(json|log|yaml)$/.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name));
  expect(Object.fromEntries(statuses)).toMatchObject({
    'rotation/main': 200,
    'autoselect/auto': 200,
    'ollama/chat': 200,
    'codex/chat': 200,
  });
  expect(written.some((path) => path.endsWith('providers.json'))).toBe(true);
  expect(written.filter((path) => readFileSync(path, 'utf8').includes(PRIVATE))).toEqual([]);
  expect(logged.join()).not.toContain(PRIVATE);
  expect(connections).toBe(0);
});
