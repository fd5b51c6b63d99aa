// These requests are plain HTTP, as an application sends them. They use nothing of the checker.
import { randomUUID } from 'node:crypto';
import type { Lab } from 'aisbf-check/lab';
import { request } from 'undici';

async function chat(baseUrl: string, token: string, model: string, content = randomUUID()) {
  const { statusCode, body } = await request(`${baseUrl}/chat/completions`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ model, messages: [{ role: 'user', content }] }),
  });
  const text = await body.text();
  return { status: statusCode, answer: /hello from [\w-]+/.exec(text)?.[0] ?? text };
}

const chatAsAlice = (url: string, token: string) => chat(`${url}/api/u/alice`, token, 'user-provider/alice-home');

export async function sendSixChats(lab: Lab) {
  const outcomes = [];
  for (let turn = 0; turn < 6; turn += 1) {
    const { status, answer } = await chat(`${lab.balancer.url}/api/v1`, lab.token('ops'), 'alpha/chat-model');
    if (status === 200) outcomes.push('ok');
    else outcomes.push(status >= 500 ? 'error' : answer);
  }
  // The balancer may begin with either node.
  return outcomes[0] === 'ok' ? outcomes : outcomes.toReversed();
}

export async function tryNewTokenOnEachNode(lab: Lab) {
  const { schema } = lab.spec.environments.production;
  const token = randomUUID();
  // The dashboard writes this row when alice creates a token.
  await lab.mysql.root(
    `INSERT INTO ${schema}.user_api_tokens (user_id, token, scope) SELECT id, '${token}', 'both' FROM ${schema}.users WHERE username = 'alice'`,
  );
  return Object.fromEntries(await Promise.all(lab.nodes.map(async ({ spec, url }) => [spec.id, (await chatAsAlice(url, token)).status])));
}

export async function askStagingThenProduction(lab: Lab) {
  const prompt = randomUUID();
  const staging = await chat(`${lab.staging.url}/api/v1`, lab.token('staging-ops'), 'alpha/chat-model', prompt);
  const production = await chat(`${lab.balancer.url}/api/v1`, lab.token('ops'), 'alpha/chat-model', prompt);
  return { staging: staging.answer, production: production.answer };
}

export async function callTwoEndpoints(lab: Lab) {
  const token = lab.token('alice');
  const models = await request(`${lab.balancer.url}/api/models`, { headers: { authorization: `Bearer ${token}` } });
  await models.body.dump();
  return { models: models.statusCode, chat: (await chatAsAlice(lab.balancer.url, token)).status };
}
