import { DEFAULT_RELEASE } from 'fake-aisbf/releases';
import { releasedAccess } from './access.js';
import { cacheKey } from './cache-key.js';
import { candidateChatTargets, chatPath, chatTarget, mcpPath, userAccessProbe } from './chat-target.js';
import type { Contract, ModelRef } from './contract.js';
import { releasedDashboard } from './dashboard.js';
import { playbookEndpoints, releasedEndpoints } from './endpoints.js';
import { streamDefects } from './event-stream.js';
import { playbookColumns, playbookInventory, releasedColumns, releasedInventory } from './inventory.js';
import { autoselectsOf, modelIdsOf, providersOf, rotationsOf } from './listings.js';
import { classifyChatResponse } from './meaning.js';
import { modelName, parseModel } from './model-grammar.js';
import { isHarmedByStreams, mayEndStreamsEarly } from './provider-types.js';
import { AS_DESIGNED, HEALTH_OPEN, quirksOf } from './quirks.js';
import { refusalOf } from './refusals.js';
import { chatSchema, judgedSchemas } from './schemas.js';
import { isOlderVersion, NEWEST_RELEASE } from './supported-releases.js';

export type ContractId = Contract['id'];

/** Deviations from the contract that all nodes of a cluster share. */
export interface Variant {
  /** A proxy or a patch lets `GET /health` through without a token. Tokens are then tested with `/version`. */
  readonly openHealth?: boolean;
}

/** The contract `playbook` has no quirks, and ignores `release`. */
export function contractFor(id: ContractId, release?: string, { openHealth = false }: Variant = {}): Contract {
  const effectiveRelease = id === 'playbook' ? AS_DESIGNED : (release ?? DEFAULT_RELEASE);
  const isNewerThanKnown = isOlderVersion(NEWEST_RELEASE, effectiveRelease);
  const isHealthOpen = id === 'playbook' || openHealth;
  const quirks: Contract['quirks'] = new Set([
    ...quirksOf(effectiveRelease),
    ...(id !== 'playbook' && openHealth ? ([HEALTH_OPEN] as const) : []),
  ]);
  // Some releases fail on user-defined models. A release newer than the known ones may have fixed that, so no model counts as broken for it.
  const isBroken = (model: ModelRef): boolean => !isNewerThanKnown && isBrokenByQuirk(model, quirks);
  // The playbook writes a model name as `rotation:quick`, and released nodes expect `rotation/quick`.
  const separator = id === 'playbook' ? ':' : '/';
  const target: Contract['chatTarget'] = (model, identity) => chatTarget(model, identity, separator);
  return {
    id,
    release: effectiveRelease,
    quirks,
    // The two sets of endpoints differ only in whether `/health` needs a token.
    endpoints: isHealthOpen ? playbookEndpoints : releasedEndpoints,
    tokenProbe: isHealthOpen ? 'version' : 'health',
    userProbe: userAccessProbe,
    access: releasedAccess,
    dashboard: releasedDashboard,
    chatPath,
    mcpPath,
    parseModel,
    spellModel: (model) => modelName(model, separator),
    chatTarget: target,
    chatWays: (model, identity) => candidateChatTargets(model, identity, separator, isBroken),
    serves: (model, identity) => target(model, identity) !== undefined && !isBroken(model),
    chatSchema,
    schemas: judgedSchemas,
    refusalOf,
    meaningOf: classifyChatResponse,
    cacheKey,
    defaultCachePrefix: 'aisbf:',
    defaultResponsePrefix: 'aisbf:response:',
    inventoryQueries: id === 'playbook' ? playbookInventory : releasedInventory,
    markTable: 'account_tiers',
    requiredColumns: id === 'playbook' ? playbookColumns : releasedColumns,
    rotationsOf,
    autoselectsOf,
    providersOf,
    modelIdsOf,
    streamable: (type) => !isHarmedByStreams({ quirks }, type),
    streamDefects: (body, type) => streamDefects(body, mayEndStreamsEarly({ quirks }, type)),
  };
}

/** Rebuilds the contract of a stored run. An empty `release` means that the run detected no release. */
export const contractOf = (id: ContractId, release: string, quirks: readonly string[] = []): Contract =>
  contractFor(id, release === '' ? undefined : release, { openHealth: quirks.includes(HEALTH_OPEN) });

const isBrokenByQuirk = (model: ModelRef, quirks: Contract['quirks']): boolean =>
  (model.kind === 'user-rotation' && quirks.has('user-rotation-fails')) ||
  (model.kind === 'user-autoselect' && quirks.has('user-autoselect-fails'));
