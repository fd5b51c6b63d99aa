/** A node appends a path to a provider's endpoint. The lab keeps what would be doubled, and names what it cannot test. */
import { KILO_TYPES, OPENAI_TYPES } from 'fake-aisbf/releases';

interface Endpoint {
  readonly type: string;
  readonly endpoint: string;
}

const CHAT = '/chat/completions';
/** The URL of an operation, pasted from a provider's documentation in place of the base URL. */
const OPERATION = /(\/chat\/completions|(?<=\/v1)\/(chat|completions|responses|embeddings|messages|models|v1))$/;
const OLLAMA_API = /(^\/api|\/api\/(generate|chat|tags))$/;
/** Any other segment of a path may be an account's id or a key. */
const PLAIN_SEGMENT = /^([a-z]{0,12}|[a-z]{3,12}-[a-z]{2,12}|v\d{1,2}[a-z]{0,5}\d?)$/;

const takesRoot = (type: string): boolean => type === 'ollama' || type === 'coderai';
const callsEndpoint = ({ type, endpoint }: Endpoint): boolean =>
  /^https?:\/\//i.test(endpoint) && (takesRoot(type) || [...KILO_TYPES, ...OPENAI_TYPES, 'codex'].includes(type));

const pathOf = ({ endpoint }: Endpoint): string => endpoint.replace(/^\w+:\/\/[^/?#]*|[?#].*/gs, '').replace(/\/+$/, '');

function appendedPath(address: Endpoint): string {
  const { type } = address;
  if (type === 'ollama') return '/api/generate';
  return type === 'coderai' || (KILO_TYPES.includes(type) && !pathOf(address).endsWith('/v1')) ? `/v1${CHAT}` : CHAT;
}

/** Returns a path with the same mistake, for which the fake providers return 404. */
function doubledPath(address: Endpoint): string | undefined {
  const path = pathOf(address);
  if (!callsEndpoint(address)) return undefined;
  if (OPERATION.test(path)) return `/v1${CHAT}`;
  if (address.type === 'ollama' && OLLAMA_API.test(path)) return '/api';
  return takesRoot(address.type) && path.endsWith('/v1') ? '/v1' : undefined;
}

export const hasDoubledPath = (address: Endpoint): boolean => doubledPath(address) !== undefined;

export const labPath = (address: Endpoint): string => doubledPath(address) ?? (takesRoot(address.type) ? '' : '/v1');

export function pathNote(id: string, address: Endpoint): string | undefined {
  if (!callsEndpoint(address)) return undefined;
  const segments = pathOf(address).split('/');
  const query = /[?#]/.test(address.endpoint) ? '?…' : '';
  const called = segments.map((segment) => (PLAIN_SEGMENT.test(segment) ? segment : '…')).join('/') + query + appendedPath(address);
  if (hasDoubledPath(address)) return `Nodes call provider ${id} at ${called}, and get 404. Set its endpoint to the base URL.`;
  const usual = address.type === 'ollama' ? '/api/generate' : `/v1${CHAT}`;
  return called === usual
    ? undefined
    : `Not tested: your nodes call provider ${id} at ${called}, and the lab assumes that this path exists.`;
}
