import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { activeQuirks, type QuirkOrFaultId } from '../../../packages/fake-aisbf/src/node/quirks.js';
import { asAlice, asRoot, detail, internalError, read, sendChatTo } from '../../contract/fake-node/support/chat.js';
import { type NodeOptions, type RunningNode, startTestCluster, type TestCluster } from '../../contract/fake-node/support/cluster.js';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startTestCluster();
});
afterAll(() => cluster?.stop());
beforeEach(() => cluster.reset());

async function withNode(options: NodeOptions, work: (node: RunningNode) => Promise<void>): Promise<void> {
  const node = await cluster.startNode(options);
  try {
    await work(node);
  } finally {
    await node.stop();
  }
}

const without = (id: QuirkOrFaultId): NodeOptions => ({ args: ['--without-quirk', id] });
const newer: NodeOptions = { args: ['--release', '0.99.92', '--without-quirk', 'mysql-unusable'] };
const text = (response: { readonly json?: unknown; readonly body?: string }): string => response.body ?? JSON.stringify(response.json);

test('the release, the contract and the command line select the active quirks', () => {
  const on = (contract: string, release: string, quirk: readonly QuirkOrFaultId[] = [], noQuirk: readonly QuirkOrFaultId[] = []) => [
    ...activeQuirks({ contract, release, quirk, noQuirk }),
  ];
  expect(on('playbook', '0.99.87')).toEqual([]);
  expect(on('playbook', '0.99.87', ['chat-errors'])).toEqual(['chat-errors']);
  expect(on('aisbf-0.99', '0.99.87')).not.toContain('mysql-unusable');
  expect(on('aisbf-0.99', '0.99.92')).toContain('mysql-unusable');
  expect(on('aisbf-0.99', '0.99.92', [], ['mysql-unusable'])).not.toContain('mysql-unusable');
});

describe('user-rotation-fails', () => {
  test('on: responds 500, unless a global rotation with that id has cached the response', async () => {
    await withNode({}, async (node) => {
      expect(await sendChatTo(node, 'user-rotation/myrot', asAlice)).toEqual(internalError);
      await cluster.mysql.script(
        "REPLACE INTO aisbf_prod.user_rotations (user_id, rotation_id, config) SELECT id, 'rr', '{}' FROM aisbf_prod.users WHERE username = 'carol'",
      );
      const carol = { path: '/api/u/carol/chat/completions', bearer: 'user-without-config' } as const;
      expect(await sendChatTo(node, 'user-rotation/rr', { ...carol, content: 'shared' })).toEqual(internalError);
      const first = await sendChatTo(node, 'rotation/rr', { content: 'shared' });
      expect(await sendChatTo(node, 'user-rotation/rr', { ...carol, content: 'shared' })).toEqual(first);
    });
  });

  test("off: the user's own provider serves", async () => {
    await withNode(without('user-rotation-fails'), async (node) => {
      expect(await sendChatTo(node, 'user-rotation/myrot', asAlice)).toMatchObject({ status: 200, json: { model: 'myp/m1' } });
    });
  });
});

describe('user-autoselect-fails', () => {
  test('on: 500 whether it exists or not', async () => {
    await withNode({}, async (node) => {
      expect(await sendChatTo(node, 'user-autoselect/myauto', asAlice)).toEqual(internalError);
      expect(await sendChatTo(node, 'user-autoselect/nope', asAlice)).toEqual(internalError);
    });
  });

  test('off: one of the rotations serves, and an unknown autoselect is named in the error', async () => {
    await withNode(without('user-autoselect-fails'), async (node) => {
      expect(await sendChatTo(node, 'user-autoselect/myauto', asAlice)).toMatchObject({ status: 200, json: { model: 'myp/m1' } });
      const response = await sendChatTo(node, 'user-autoselect/nope', asAlice);
      expect(response).toMatchObject(detail(400, "User autoselect 'nope' not found. Available: ['myauto']"));
    });
  });
});

describe('tier-fails', () => {
  test('on: every request except model listings gets 500', async () => {
    await withNode({}, async (node) => {
      expect(await read(node, '/api/u/bob/rotations', 'user-tiered')).toEqual(internalError);
      expect(await read(node, '/api/u/bob/models', 'user-tiered')).toMatchObject({ status: 200 });
    });
  });

  test('off: a user with a tier is served', async () => {
    await withNode(without('tier-fails'), async (node) => {
      expect(await read(node, '/api/u/bob/rotations', 'user-tiered')).toMatchObject({ status: 200 });
    });
  });
});

describe('ollama-streams-harm', () => {
  const streamed = { more: { stream: true } };

  test('on: the stream is one line with an error', async () => {
    await withNode({}, async (node) => {
      expect((await sendChatTo(node, 'ol1/m1', streamed)).body).toBe('data: {"error": "name \'logging\' is not defined"}\n\n');
    });
  });

  test('off: the stream is complete', async () => {
    await withNode(without('ollama-streams-harm'), async (node) => {
      expect((await sendChatTo(node, 'ol1/m1', streamed)).body).toMatch(/"content": "s1 n=1"[\s\S]*data: \[DONE\]\n\n$/);
    });
  });
});

describe('sdk-streams-cut', () => {
  const streamed = { more: { stream: true } };

  test('on: the stream has the text but no end', async () => {
    await withNode({}, async (node) => {
      const { body = '' } = await sendChatTo(node, 'cod/m1', streamed);
      expect(body).toMatch(/^data: .*"content": "hello "/);
      expect(body).not.toMatch(/"finish_reason": "stop"|\[DONE\]/);
      expect((await sendChatTo(node, 'kiA/m1', streamed)).body).toMatch(/"finish_reason": "stop"[\s\S]*data: \[DONE\]\n\n$/);
    });
  });

  test('off: the stream ends with [DONE]', async () => {
    await withNode(without('sdk-streams-cut'), async (node) => {
      expect((await sendChatTo(node, 'cod/m1', streamed)).body).toMatch(/"finish_reason": "stop"[\s\S]*data: \[DONE\]\n\n$/);
    });
  });
});

describe('models-lack-request-limit', () => {
  test('on: listings lack max_request_tokens; off: they have it', async () => {
    await withNode({}, async (node) => expect(text(await read(node, '/api/models'))).not.toContain('max_request_tokens'));
    await withNode(newer, async (node) => expect(text(await read(node, '/api/models'))).toContain('max_request_tokens'));
  });
});

describe('openai-type-fails', () => {
  test('on: chats get 500, listings omit the provider, and its health gives the reason', async () => {
    await withNode({}, async (node) => {
      expect(await sendChatTo(node, 'oai/m1')).toEqual(internalError);
      expect(text(await read(node, '/api/models'))).not.toContain('oai/m1');
      const health = { oai: { status: 'error', detail: "name 'logging' is not defined" }, kiA: { status: 'ok' } };
      expect((await read(node, '/api/v1/providers/health')).json).toMatchObject(health);
    });
  });

  test('off: the provider serves and is listed', async () => {
    await withNode(without('openai-type-fails'), async (node) => {
      expect(await sendChatTo(node, 'oai/m1')).toMatchObject({ status: 200, json: { model: 'm1' } });
      expect(text(await read(node, '/api/models'))).toContain('oai/m1');
    });
  });
});

describe('embeddings-fail', () => {
  const embed = (node: RunningNode) => sendChatTo(node, 'kiA/m1', { path: '/api/v1/embeddings', more: { input: 'hello' } });

  test('on: responds 500, and three calls put the provider into cooldown', async () => {
    await withNode({}, async (node) => {
      for (let turn = 0; turn < 3; turn += 1)
        expect(await embed(node)).toMatchObject(detail(500, "'KiloProviderHandler' object has no attribute 'handle_embeddings'"));
      expect(await sendChatTo(node, 'kiA/m1')).toMatchObject({ status: 503 });
    });
  });

  test("off: returns the provider's response and starts no cooldown", async () => {
    await withNode(without('embeddings-fail'), async (node) => {
      for (let turn = 0; turn < 3; turn += 1) expect(await embed(node)).toMatchObject({ status: 200, json: { model: 'm1' } });
      expect(await sendChatTo(node, 'kiA/m1')).toMatchObject({ status: 200 });
    });
  });
});

describe('completions-fail', () => {
  const complete = (node: RunningNode) => sendChatTo(node, 'ol1/m1', { path: '/api/v1/completions', more: { prompt: 'once' } });

  test('on: 500', async () => {
    await withNode({}, async (node) => expect(await complete(node)).toEqual(internalError));
  });

  test('off: the prompt is sent as a chat', async () => {
    await withNode(without('completions-fail'), async (node) => {
      expect(await complete(node)).toMatchObject({ status: 200, json: { model: 'ol1/m1', choices: [{ message: { role: 'assistant' } }] } });
      expect(cluster.upstreams[0].count()).toBe(1);
    });
  });
});

describe('mysql-unusable', () => {
  test('on: the node uses SQLite, rejects user tokens and otherwise looks healthy', async () => {
    await withNode({ args: ['--release', '0.99.92'] }, async (node) => {
      expect(node.log()).toContain('[backend: sqlite]');
      expect(await read(node, '/health', 'user')).toMatchObject({ status: 403, json: { error: 'Invalid authentication token' } });
      expect(await read(node, '/health')).toMatchObject({ status: 200 });
      expect(await read(node, '/version')).toMatchObject({ json: { version: '0.99.92' } });
    });
  });

  test('off: the node uses MySQL', async () => {
    await withNode(newer, async (node) => {
      expect(node.log()).toContain('[backend: mysql]');
      expect(await read(node, '/health', 'user')).toMatchObject({ json: { error: 'User tokens cannot access global endpoints.' } });
    });
  });
});

describe('unavailable-says-nothing', () => {
  const disable = async (node: RunningNode) => {
    await sendChatTo(node, 'ol1/fail500');
    await sendChatTo(node, 'ol1/fail500');
    return sendChatTo(node, 'ol1/m1');
  };

  test('on: the 503 gives no reason', async () => {
    await withNode({}, async (node) => {
      expect(await disable(node)).toMatchObject(detail(503, 'Provider temporarily unavailable'));
    });
  });

  test('off, as in a newer release: the 503 names the provider and the reason', async () => {
    await withNode(newer, async (node) => {
      expect(await disable(node)).toMatchObject(detail(503, "Provider 'ol1' is in failure cooldown for another 299s"));
    });
  });
});

describe('upstream-429-is-500', () => {
  test('off, as in a newer release: 429, counted once per call: the third disables', async () => {
    await withNode(newer, async (node) => {
      for (const call of [1, 2, 3]) {
        expect(await sendChatTo(node, 'kiA/fail429'), `call ${call}`).toMatchObject(detail(429, 'Error code: 429 - s1 forced 429'));
      }
      expect(await sendChatTo(node, 'kiA/m1')).toMatchObject({ status: 503 });
    });
  });

  test('on: 500, counted twice per call: the second disables', async () => {
    await withNode({}, async (node) => {
      for (const call of [1, 2]) {
        expect(await sendChatTo(node, 'kiA/fail429'), `call ${call}`).toMatchObject(detail(500, 'Error code: 429 - s1 forced 429'));
      }
      expect(await sendChatTo(node, 'kiA/m1')).toMatchObject({ status: 503 });
    });
  });
});

describe('upstream-blocks-node', () => {
  // The SDK tries 3 times, 1 second apart. The number of tries when /health responds shows whether /health had to wait.
  const triesBeforeHealth = async (node: RunningNode) => {
    const [upstream] = cluster.upstreams;
    const chat = sendChatTo(node, 'kiA/fail429');
    await expect.poll(() => upstream.count()).toBeGreaterThan(0);
    await read(node, '/health');
    const tries = upstream.count();
    await chat;
    expect(upstream.count()).toBe(3);
    return tries;
  };

  test('on: /health waits for the upstream', async () => {
    await withNode({}, async (node) => expect(await triesBeforeHealth(node)).toBe(3));
  });

  test('off: /health does not wait for the upstream', async () => {
    await withNode(without('upstream-blocks-node'), async (node) => {
      const [upstream] = cluster.upstreams;
      using hold = upstream.hold();
      const chat = sendChatTo(node, 'kiA/m1');
      await expect.poll(() => upstream.count()).toBe(1);
      expect(await Promise.race([read(node, '/health').then(() => 'health'), chat.then(() => 'chat')])).toBe('health');
      hold[Symbol.dispose]();
      expect(await chat).toMatchObject({ status: 200 });
    });
  });
});

test('chat-errors: every chat fails, health and listings do not', async () => {
  await withNode({ args: ['--quirk', 'chat-errors'] }, async (node) => {
    expect(await sendChatTo(node, 'rotation/rr')).toEqual(internalError);
    expect(await sendChatTo(node, 'rotation/rr', asRoot)).toEqual(internalError);
    expect(await read(node, '/health')).toMatchObject({ status: 200 });
    expect(await read(node, '/api/models')).toMatchObject({ status: 200 });
    expect(cluster.upstreams[0].count()).toBe(0);
  });
});
