import type { UsageRow } from '../database.js';
import { type Json, jsonProperty, numberOrZero } from '../json.js';
import type { FakeNode } from '../node.js';
import { type Caller, type ChatResponse, estimateTokens } from './chat-types.js';

/** The assumed length of a completion if the provider reports no token count. */
const ESTIMATED_COMPLETION_TOKENS = 50;

interface Execution {
  readonly caller: Caller;
  readonly providerId: string;
  readonly model: string;
  readonly messages: readonly Json[];
  readonly startedAt: number;
  readonly rotationId?: string;
  readonly autoselectId?: string;
  readonly kind?: UsageRow['kind'];
}

function toUsageRow(
  execution: Execution,
  tokens: Pick<UsageRow, 'tokens' | 'promptTokens' | 'completionTokens'>,
  errorType: string | null,
): UsageRow {
  return {
    ...execution.caller,
    providerId: execution.providerId,
    model: execution.model,
    ...tokens,
    success: errorType === null,
    latencyMs: Math.round(performance.now() - execution.startedAt),
    errorType,
    rotationId: execution.rotationId ?? null,
    autoselectId: execution.autoselectId ?? null,
    kind: execution.kind ?? 'execution',
  };
}

/** A database failure is only logged, so that the client still gets its response. */
async function storeRow(node: FakeNode, usage: UsageRow): Promise<void> {
  try {
    await node.database.recordUsage(usage);
  } catch (error) {
    node.log(`Analytics recording FAILED for ${usage.providerId}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

export function recordResponseUsage(node: FakeNode, execution: Execution, result: ChatResponse): Promise<void> {
  const usage = result.body['usage'];
  const prompt = numberOrZero(jsonProperty(usage, 'prompt_tokens'));
  const completion = numberOrZero(jsonProperty(usage, 'completion_tokens'));
  const total = numberOrZero(jsonProperty(usage, 'total_tokens'));
  const tokens = total || estimateTokens(execution.messages) + ESTIMATED_COMPLETION_TOKENS;
  const errorType = null;
  return storeRow(node, toUsageRow(execution, { tokens, promptTokens: prompt || null, completionTokens: completion || null }, errorType));
}

export function recordEstimatedUsage(node: FakeNode, execution: Execution, errorType: string | null): Promise<void> {
  const tokens = estimateTokens(execution.messages);
  return storeRow(node, toUsageRow(execution, { tokens, promptTokens: tokens, completionTokens: 0 }, errorType));
}
