import type { Assertion } from './spec-calls.js';

export type Trait =
  /** The result depends on the words of a real model. */
  | 'model-output'
  /** The result depends on the speed of the machine and the providers. */
  | 'time'
  /** It reads the listings of all nodes. */
  | 'listings'
  /** It means the same for a streamed chat and a plain one. */
  | 'both-modes';

/** A kind of assertion without an entry here does not compile. */
const TRAITS: Readonly<Record<Assertion['kind'], readonly Trait[]>> = {
  status: ['both-modes'],
  refused: ['both-modes'],
  header: [],
  body: [],
  json: [],
  schema: [],
  shippedSchema: [],
  rows: [],
  keys: [],
  ttl: [],
  content: ['model-output', 'both-modes'],
  contentSchema: ['model-output', 'both-modes'],
  contentJson: ['model-output', 'both-modes'],
  forbiddenToolCall: ['model-output', 'both-modes'],
  noOtherToolCall: ['model-output', 'both-modes'],
  toolCall: ['model-output', 'both-modes'],
  answerableCalls: ['model-output', 'both-modes'],
  noToolCall: ['model-output', 'both-modes'],
  finishReason: ['model-output', 'both-modes'],
  maxTokens: ['model-output'],
  maxLatencyMs: ['time'],
  maxFirstTokenMs: ['time'],
  servedBy: ['listings'],
  answeredBy: ['listings'],
  sameOnAllNodes: ['listings'],
  sameAsRows: ['listings'],
};

export const hasTrait = ({ kind }: Assertion, trait: Trait): boolean => TRAITS[kind].includes(trait);
