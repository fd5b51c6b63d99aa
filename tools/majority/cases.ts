import { setTimeout as delay } from 'node:timers/promises';
import { allFaults } from '../../packages/lab/src/faults/registry.js';
import { delayAboveLatencyLimitMs } from '../../packages/lab/src/faults/slowness.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import type { Expected, Lab } from '../../packages/lab/src/lab.js';
import type { Passed } from '../../packages/lab/src/net/hop.js';
import { Injector } from '../lookalikes/injector.js';
import { isChat, jsonResponse, type ProxyRule } from '../lookalikes/rule-proxy.js';

/** What is wrong with a lab, in the format of the files beside the records of the corpus. */
export type Truth = readonly { readonly id: string; readonly expected: Pick<Expected, 'layer' | 'culprits'> }[];

export interface Case {
  readonly name: string;
  /** Calls `diagnose` while the fault is in force. */
  run(lab: Lab, diagnose: (truth: Truth) => Promise<void>): Promise<void>;
}

const FAULTY_NODES = ['aisbf-1', 'aisbf-3'];
const PROVIDER = 'beta';
/** No request fails under these, so the majority decides, and the third node is the one that differs. */
const HARMLESS_DIFFERENCES = ['node-other-upstream', 'node-other-weights'];
const THIRD_NODE = { layer: 'node', culprits: [{ factor: 'node', level: 'aisbf-2' }] } as const;

const nodeCases = allFaults
  .filter(({ at, engine }) => (at === 'node' || at === 'node/provider') && engine !== 'docker')
  .map(
    (fault): Case => ({
      name: `${fault.id}@majority`,
      async run(lab, diagnose) {
        const faults = FAULTY_NODES.map((node) => fault.on(lab, fault.at === 'node' ? node : `${node}/${PROVIDER}`));
        const truth = HARMLESS_DIFFERENCES.includes(fault.id) ? [THIRD_NODE] : faults.map(({ expected }) => expected);
        await withFaults(faults, () => diagnose(truth.map((expected) => ({ id: fault.id, expected }))));
      },
    }),
  );

const EXPENSIVE_COMPLETION = {
  id: 'chatcmpl-expensive',
  object: 'chat.completion',
  created: 1,
  model: 'chat-model',
  choices: [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content: 'ok' } }],
  usage: { prompt_tokens: 1, completion_tokens: 49_999, total_tokens: 50_000 },
};

/** What happens to a chat under each provider fault of the catalogue, and under two more. The proxy hangs up if a rule rejects. */
const PROVIDER_FAULTS: Readonly<Record<string, (request: Passed, lab: Lab) => ReturnType<ProxyRule>>> = {
  'provider-down': () => Promise.reject(new Error('hang up')),
  'provider-rate-limits': () => jsonResponse(429, { error: { message: 'Rate limit reached', code: 'rate_limit_exceeded' } }),
  'provider-garbles': () => ({ ...jsonResponse(200, {}), text: '{"choices": [' }),
  'provider-slow': (request, lab) => delay(delayAboveLatencyLimitMs(lab.spec), request),
  'provider-too-expensive': () => jsonResponse(200, EXPENSIVE_COMPLETION),
  'provider-server-error': () => jsonResponse(500, { error: { message: 'The server had an error' } }),
  'provider-error-in-200': () => jsonResponse(200, { error: { message: 'No worker is free', code: 502 } }),
};

const providerCases = Object.entries(PROVIDER_FAULTS).map(
  ([id, fail]): Case => ({
    name: `${id}@half`,
    async run(lab, diagnose) {
      await using injector = new Injector(lab);
      let chats = 0;
      await injector.proxyProvider(PROVIDER, (request) => (isChat(request) && ++chats % 2 === 0 ? fail(request, lab) : request));
      await diagnose([{ id, expected: { layer: 'provider', culprits: [{ factor: 'provider', level: PROVIDER }] } }]);
    },
  }),
);

export const CASES: readonly Case[] = [...providerCases, ...nodeCases];
