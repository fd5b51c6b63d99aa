import type { ProviderConfig } from '../config.js';
import { isObject } from '../json.js';

interface CoderaiSettings {
  readonly isHttpDisabled: boolean;
  /** The provider insists on a worker of the broker. A fake node has no broker. */
  readonly refusesDirectCalls: boolean;
  readonly timeoutMs: number | undefined;
}

/** Reads `coderai_config`, which other types ignore. */
export function coderaiSettings(config: ProviderConfig): CoderaiSettings {
  const written = config.type === 'coderai' ? config['coderai_config'] : undefined;
  const { transport, http_enabled = true, broker_mode, broker_preferred, request_timeout } = isObject(written) ? written : {};
  return {
    isHttpDisabled: !http_enabled && !broker_mode && String(transport || 'http').toLowerCase() === 'http',
    refusesDirectCalls: Boolean(broker_preferred),
    timeoutMs: Number(request_timeout) * 1000 || undefined,
  };
}
