import { z } from 'zod';
import {
  defaultLabProvider,
  defineFault,
  expectedFinding,
  isApiUser,
  type Lab,
  type LabSpec,
  need,
  needs,
  type Reply,
  responseKeysWrittenByHost,
  restoreProvider,
  type SpecIdentity,
  send,
  setProviderBehaviour,
  summarizeReply,
  suspect,
  symptoms,
  watchRedis,
} from '../toolkit.js';

const OLD_TEXT = 'This is what the former model said.';
const AGE_SECONDS = 300;

const stepSchema = z.object({
  chat: z.looseObject({ model: z.string(), messages: z.array(z.unknown()), stream: z.literal(false).optional() }),
  expect: z.record(z.string(), z.unknown()),
});
const chatSpecSchema = z.object({ as: z.array(z.string()).min(1), steps: z.tuple([stepSchema]) });
const entrySchema = z.looseObject({ created: z.number() });

const chatSpecsOf = ({ spec: labSpec }: Pick<Lab, 'spec'>) =>
  (labSpec.specs ?? []).flatMap((spec) => chatSpecSchema.safeParse(spec).data ?? []);

/** Only a global token or an administrator may call a global provider. */
function findCaller(labSpec: LabSpec): SpecIdentity | undefined {
  const accepted = labSpec.identities.filter(({ id }) => needs.workingTargetToken(labSpec, id) === undefined);
  const global = (labSpec.authentication === false ? labSpec.identities : accepted).find(({ kind }) => kind === 'global');
  return global ?? accepted.find((identity) => isApiUser(identity) && identity.role === 'admin');
}

const textToCache = need((spec) => chatSpecsOf({ spec }).length > 0 || findCaller(spec) !== undefined, {
  why: 'no identity of the lab may call a global provider',
  advice: 'add a global token or an administrator to its identities',
});

/** Only a spec tells an old response from a right one, so a lab without one gets this. */
function ownSpec(lab: Lab) {
  const { id, model } = defaultLabProvider(lab);
  const caller = findCaller(lab.spec);
  const chat = { model: `${id}/${model}`, messages: [{ role: 'user', content: 'How long can I return an order?' }] };
  return {
    name: 'the present model responds',
    as: [caller?.name ?? ''],
    steps: [{ chat, expect: { content: { not: { contains: OLD_TEXT } } } }] as const,
  };
}

/** Sends the text of each spec to the first node, as an application would. */
async function sendSpecTexts(lab: Lab): Promise<readonly Reply[]> {
  const declared = chatSpecsOf(lab);
  const replies: Reply[] = [];
  for (const { as: callers, steps } of declared.length > 0 ? declared : [ownSpec(lab)]) {
    const { chat } = steps[0];
    const identity = lab.spec.identities.find(({ name }) => callers.includes(name));
    const path = identity?.username === undefined ? 'v1' : `u/${encodeURIComponent(identity.username)}`;
    const json = { ...chat, model: chat.model.replace(/^(rotation|autoselect|user-[a-z]+):/, '$1/') };
    replies.push(await send(`${lab.nodes[0]?.url}/api/${path}/chat/completions`, { token: lab.token(identity?.id), json }));
  }
  return replies;
}

async function keysWrittenDuring(lab: Lab, work: () => Promise<unknown>): Promise<readonly string[]> {
  return responseKeysWrittenByHost(await watchRedis(lab.redis.endpoint, work), lab.nodes[0]?.spec.host ?? '');
}

/** The cache key holds a route's id and not its model, so the responses of a former model outlive a change of the route. */
export const oldResponseInCache = defineFault<readonly string[]>({
  id: 'old-response-in-cache',
  title: "the cache holds a former model's response to the text of a spec",
  similarToFault: 'ttl-too-long',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.responsesInRedis, textToCache],
  editClusterFile: (file, { lab }) => (chatSpecsOf(lab).length > 0 ? file : { ...file, specs: [...(file.specs ?? []), ownSpec(lab)] }),
  async injectAndReturnState({ lab }) {
    const providers = lab.spec.providers.map(({ id }) => id);
    for (const id of providers) await setProviderBehaviour(lab, id, { kind: 'same-text', text: OLD_TEXT });
    const keys = await keysWrittenDuring(lab, () => sendSpecTexts(lab));
    for (const id of providers) await restoreProvider(lab, id);
    for (const key of keys) {
      const entry = entrySchema.parse(JSON.parse(String(await lab.redis.command('GET', key))));
      await lab.redis.command('SET', key, JSON.stringify({ ...entry, created: entry.created - AGE_SECONDS }), 'KEEPTTL');
    }
    return keys;
  },
  async revert({ lab }, keys = []) {
    for (const key of keys) await lab.redis.command('DEL', key);
  },
  async proveActive({ lab }) {
    let replies: readonly Reply[] = [];
    const written = await keysWrittenDuring(lab, async () => {
      replies = await sendSpecTexts(lab);
    });
    // A new response in the cache would keep the old one out.
    for (const key of written) await lab.redis.command('DEL', key);
    return {
      isActive: replies.some(({ text }) => text.includes(OLD_TEXT)),
      observed: `the texts of the specs get ${replies.map(summarizeReply).join('; ')}`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.setting('response_cache')],
    }),
});
