import { randomUUID } from 'node:crypto';
import type { Lab } from 'aisbf-check/lab';
import { request } from 'undici';

export interface Call {
  readonly node: string;
  readonly model: string;
}

const TIMEOUT_MS = 10_000;
/** Some faults fail a share of all calls. A cooldown fails every attempt. */
const ATTEMPTS = 3;

async function works(lab: Lab, { node, model }: Call): Promise<boolean> {
  // The node's own port is behind no proxy, so no firewall counts these requests as the run's.
  const { host, port } = lab.node(node).own;
  try {
    const { statusCode, body } = await request(`http://${host}:${port}/api/v1/chat/completions`, {
      method: 'POST',
      headers: { authorization: `Bearer ${lab.token('ops')}`, 'content-type': 'application/json' },
      body: JSON.stringify({ model, messages: [{ role: 'user', content: randomUUID() }] }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
      reset: true,
    });
    return (await body.text()).includes('hello from') && statusCode === 200;
  } catch {
    return false;
  }
}

/** Returns the application's calls that work. It avoids the broken component, where its own calls would start a cooldown. */
export async function workingCalls(lab: Lab, brokenNodes: readonly string[], brokenProviders: readonly string[]): Promise<readonly Call[]> {
  const avoided = brokenNodes.length > 0 ? [] : brokenProviders;
  const models = lab.spec.providers.filter(({ id }) => !avoided.includes(id)).map(({ id, model }) => `${id}/${model}`);
  if (avoided.length === 0) models.push('autoselect/chat-default');
  const nodes = lab.spec.nodes.filter(({ id }) => !brokenNodes.includes(id));
  const calls = nodes.flatMap(({ id }) => models.map((model) => ({ node: id, model })));
  const failed = await failingCalls(lab, calls, 1);
  return calls.filter((call) => !failed.includes(call));
}

export async function failingCalls(lab: Lab, calls: readonly Call[], attempts = ATTEMPTS): Promise<readonly Call[]> {
  if (attempts === 0) return calls;
  const results = await Promise.all(calls.map((call) => works(lab, call)));
  const failed = calls.filter((_, index) => !results[index]);
  return failingCalls(lab, failed, attempts - 1);
}
