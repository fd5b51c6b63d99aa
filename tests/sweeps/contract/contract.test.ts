import { afterAll, beforeAll, describe } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { NodeSetup, ProviderJson, RotationJson } from '../../../packages/lab/src/generated-files/node-files.js';
import { brokenKinds, type Kind, kindName, kinds, releaseHas } from '../../contract/support/kinds.js';
import { rotationWithSpare, withSpares } from '../../contract/support/spares.js';
import { Subject } from '../../contract/support/subject.js';
import { useTypedRoutes } from '../../contract/support/typed-routes.js';
import { authContract } from '../../contract/topics/auth.js';
import { cacheContract } from '../../contract/topics/cache.js';
import { chatContract } from '../../contract/topics/chat.js';
import { chunksContract } from '../../contract/topics/chunks.js';
import { dashboardContract } from '../../contract/topics/dashboard.js';
import { embeddingsContract } from '../../contract/topics/embeddings.js';
import { failuresContract } from '../../contract/topics/failures.js';
import { fallbacksContract } from '../../contract/topics/fallbacks.js';
import { halfCharactersContract } from '../../contract/topics/half-characters.js';
import { invalidValuesContract } from '../../contract/topics/invalid-values.js';
import { listingsContract } from '../../contract/topics/listings.js';
import { mcpContract } from '../../contract/topics/mcp.js';
import { messagesContract } from '../../contract/topics/messages.js';
import { otherCallsContract } from '../../contract/topics/other-calls.js';
import { pathsContract } from '../../contract/topics/paths.js';
import { readOnlyContract } from '../../contract/topics/read-only.js';
import { releasesContract } from '../../contract/topics/releases.js';
import { requestLimitContract } from '../../contract/topics/request-limit.js';
import { retryAfterContract } from '../../contract/topics/retry-after.js';
import { rotationContract } from '../../contract/topics/rotation.js';
import { settingsContract } from '../../contract/topics/settings.js';
import { shippedContract } from '../../contract/topics/shipped.js';
import { since0100Contract } from '../../contract/topics/since-0.100.js';
import { streamsContract } from '../../contract/topics/streams.js';
import { toolsContract } from '../../contract/topics/tools.js';
import { typedRepliesContract } from '../../contract/topics/typed-replies.js';
import { usageContract } from '../../contract/topics/usage.js';
import { verifyContract } from '../../contract/topics/verify.js';
import { withoutMysqlContract } from '../../contract/topics/without-mysql.js';
import { oneAtATime } from './machine-lock.js';

function members(...providers: readonly string[]): RotationJson['providers'] {
  return providers.map((provider_id) => ({ provider_id, models: [{ name: 'chat-model', weight: 10 }] }));
}

function rotation(id: string, ...providers: readonly string[]): Readonly<Record<string, RotationJson>> {
  return { [id]: { model_name: id, providers: members(...providers) } };
}

/** Returns a rotation that notifies clients of a failover. */
function notifying(id: string, first: string, then: string): Readonly<Record<string, RotationJson>> {
  const [preferred, other] = [members(first), members(then)];
  const less = other.map((member) => ({ ...member, models: member.models.map((model) => ({ ...model, weight: 5 })) }));
  return { [id]: { model_name: id, notify_on_failover: true, providers: [...preferred, ...less] } };
}

/** Returns a copy of a provider with the type openai, which the releases cannot instantiate. */
const ofTypeOpenai = (id: string, like: ProviderJson | undefined): Readonly<Record<string, ProviderJson>> =>
  like === undefined ? {} : { [id]: { ...like, id, name: id, type: 'openai' } };

/** Adds the providers and rotations that the lab's own files lack. Only the first node gets them. */
const withMore = (setup: NodeSetup): NodeSetup => ({
  ...setup,
  providers: { ...setup.providers, ...ofTypeOpenai('contract-openai', setup.providers['alpha']) },
  rotations: {
    ...setup.rotations,
    ...rotation('contract-turns', 'alpha', 'beta', 'gamma'),
    ...rotationWithSpare('rests-by-error', 'alpha'),
    ...rotationWithSpare('rests-refused', 'alpha'),
    ...rotationWithSpare('rests-alone'),
    ...notifying('contract-notifies', 'alpha', 'gamma'),
  },
});

/** Extends the providers' cooldown. On a busy machine the lab's 2 seconds would pass before the next request is sent. */
const withLongerCooldown = (setup: NodeSetup): NodeSetup => ({
  ...setup,
  providers: Object.fromEntries(Object.entries(setup.providers).map(([id, one]) => [id, { ...one, default_error_cooldown: 6 }])),
});

async function startSubject(kind: Kind): Promise<Subject> {
  const lab = await startLab(kind.options);
  const subject = new Subject(lab, kind);
  subject.first.setup.put('contract', withMore);
  for (const node of lab.nodes) {
    node.setup.put('rest', withLongerCooldown);
    node.setup.put('spares', withSpares);
  }
  await Promise.all(lab.nodes.map((node) => node.restart()));
  return subject;
}

/** The same suite runs on fake and on released nodes. A difference is a defect of the fake or of the documented contract. */
describe.each([
  ...kinds.map((one) => [one, 'users'] as const),
  // These releases cannot open MySQL as shipped, so tests that need a user are omitted.
  ...brokenKinds.map((one) => [one, 'no users'] as const),
])('the contract', (kind, users) => {
  describe(`kept by ${kindName(kind)}`, () => {
    if (kind.kind === 'real') oneAtATime();
    let subject: Subject | undefined;
    beforeAll(async () => {
      subject = await startSubject(kind);
    });
    afterAll(() => subject?.lab.stop());

    const getSubject = (): Subject => {
      if (subject === undefined) throw new Error('the lab is not running');
      return subject;
    };
    readOnlyContract(getSubject);
    verifyContract(getSubject);
    if (users === 'users') authContract(getSubject);
    listingsContract(getSubject, users);
    chatContract(getSubject, users);
    if (users === 'users') pathsContract(getSubject);
    toolsContract(getSubject);
    streamsContract(getSubject);
    cacheContract(getSubject, users);
    rotationContract(getSubject);
    failuresContract(getSubject, users);
    releasesContract(getSubject);
    shippedContract(getSubject);
    otherCallsContract(getSubject, users);
    embeddingsContract(getSubject, users);
    mcpContract(getSubject, users);
    if (users === 'users') usageContract(getSubject);
    if (users === 'users') dashboardContract(getSubject);
    if (users === 'no users') withoutMysqlContract(getSubject);
    describe('with a provider of each type', () => {
      useTypedRoutes(getSubject);
      messagesContract(getSubject);
      invalidValuesContract(getSubject);
      chunksContract(getSubject);
      typedRepliesContract(getSubject, releaseHas(kind, 'provider-status-forwarded') ? 502 : 500);
      requestLimitContract(getSubject);
      retryAfterContract(getSubject);
      halfCharactersContract(getSubject, users);
    });
    if (releaseHas(kind, 'denial-locks-provider')) since0100Contract(getSubject);
    settingsContract(getSubject);
    fallbacksContract(getSubject, users);
  });
});
