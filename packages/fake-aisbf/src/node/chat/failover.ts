import { createHash } from 'node:crypto';
import { isList, isObject, type Json, type JsonObject, jsonProperty, stringOrEmpty } from '../json.js';
import { pythonJsonDumps } from '../python.js';
import { unixNow } from './chat-types.js';

export interface Served {
  readonly provider: string;
  readonly model: string;
}

/** Informs the client that a rotation used a provider or model other than its preferred one. */
export interface FailoverNotice {
  readonly metadata: JsonObject;
  readonly banner: string;
}

export function failoverNotice(rotation: string, preferred: Served, used: Served): FailoverNotice | undefined {
  if (preferred.provider === used.provider && preferred.model === used.model) return undefined;
  return {
    metadata: {
      switched: true,
      rotation,
      preferred: { provider: preferred.provider, model: preferred.model },
      used: { provider: used.provider, model: used.model },
    },
    banner: `ℹ️ Provider switched to ${used.provider} (${used.model}) — preferred ${preferred.provider} (${preferred.model}) was unavailable.\n\n`,
  };
}

function withBanner(choice: Json | undefined, banner: string): Json {
  if (!isObject(choice)) return choice ?? null;
  const message = isObject(choice['message']) ? choice['message'] : {};
  return { ...choice, message: { ...message, content: banner + stringOrEmpty(message['content']) } };
}

export function withFailoverNotice(body: JsonObject, notice: FailoverNotice): JsonObject {
  const choices = body['choices'];
  const [first, ...rest] = isList(choices) ? choices : [];
  return { ...body, choices: first === undefined ? [] : [withBanner(first, notice.banner), ...rest], aisbf_failover: notice.metadata };
}

const headerText = (value: unknown): string => stringOrEmpty(value).replace(/[^\u0020-\u007e]/g, '');

export function failoverHeaders(metadata: Json | undefined): Readonly<Record<string, string>> {
  if (jsonProperty(metadata, 'switched') !== true) return {};
  const used = jsonProperty(metadata, 'used');
  const preferred = jsonProperty(metadata, 'preferred');
  return {
    'x-aisbf-failover': 'true',
    'x-aisbf-provider': headerText(jsonProperty(used, 'provider')),
    'x-aisbf-model': headerText(jsonProperty(used, 'model')),
    'x-aisbf-preferred-provider': headerText(jsonProperty(preferred, 'provider')),
    'x-aisbf-preferred-model': headerText(jsonProperty(preferred, 'model')),
  };
}

export function noticeChunk(notice: FailoverNotice, used: Served): string {
  const fingerprint = createHash('md5').update(`${used.provider}:aisbf:fingerprint`).digest('hex').slice(0, 24);
  const chunk = {
    id: `failover-${used.provider}-${unixNow()}`,
    object: 'chat.completion.chunk',
    created: unixNow(),
    model: used.model,
    system_fingerprint: `fp_${fingerprint}`,
    provider: used.provider,
    aisbf_failover: notice.metadata,
    choices: [{ index: 0, delta: { role: 'assistant', content: notice.banner }, finish_reason: null }],
  };
  return `data: ${pythonJsonDumps(chunk)}\n\n`;
}
