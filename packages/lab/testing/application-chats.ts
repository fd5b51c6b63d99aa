import { parseCluster } from 'aisbf-check/runs';
import type { ApplicationChat } from '../src/uses/write-specs/application-chats.js';
import { type ExistingSpec, kindsOf } from '../src/uses/write-specs/chat-kinds.js';
import { specsOfKind } from '../src/uses/write-specs/chat-specs.js';

export const clusterWith = (entryHeaders: object) =>
  parseCluster(JSON.stringify({ nodes: ['http://n1.invalid'], entry: { url: 'http://edge.invalid', headers: entryHeaders } }), {
    file: 'aisbf-check.yaml',
    env: { SECRET: 'open-sesame' },
    readFile: () => '',
  });
export const cluster = clusterWith({ 'X-Tenant': 'south' });

export const AGENT = { 'user-agent': 'Desk/1.0' };
const CHAT: ApplicationChat = {
  identity: { id: 'desk', name: 'desk', kind: 'user', username: 'desk', role: 'admin' },
  path: '/api/u/desk/chat/completions',
  query: {},
  headers: AGENT,
  json: '"short"',
  model: 'rotation/triage',
  isStream: false,
  tools: [],
  lastRole: 'user',
  hasInventedCall: false,
  attachments: [],
  systemPrompt: '',
  removedAt: [],
  hasBrokenLink: false,
};

export type Change = Partial<ApplicationChat>;

export const chatsWith = (changes: readonly Change[]) => changes.map((change) => ({ ...CHAT, ...change }));

/** Returns the best spec of each kind. */
export const specsOfChats = (chats: readonly ApplicationChat[], inCluster = cluster, existing: readonly ExistingSpec[] = []) =>
  kindsOf(chats, existing).kinds.flatMap((kind) => specsOfKind(kind, inCluster).take(1).toArray());
