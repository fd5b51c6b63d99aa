import type { Assertion, ChatAction } from '../../model/spec.js';
import type { Field } from './field.js';
import { withDefaults } from './merge-defaults.js';
import { type ExpectKey, isExpectKey, readAssertions } from './read-assertions.js';
import { warnOfIdleBans } from './read-tool-calls.js';

export type StepKind = 'chat' | 'request' | 'sql' | 'redis scan' | 'redis ttl';

const HTTP: readonly StepKind[] = ['chat', 'request'];
const WITH_JSON: readonly StepKind[] = [...HTTP, 'sql', 'redis scan'];

/** The steps that take each key. `completion` is a chat that succeeds. A key of the schema without an entry here does not compile. */
const STEPS_BY_KEY: Readonly<Record<ExpectKey, readonly StepKind[] | 'completion'>> = {
  rows: ['sql'],
  keys: ['redis scan'],
  ttl: ['redis ttl'],
  status: HTTP,
  headers: HTTP,
  json: WITH_JSON,
  body: HTTP,
  schema: WITH_JSON,
  maxLatencyMs: [...WITH_JSON, 'redis ttl'],
  sameOnAllNodes: HTTP,
  content: 'completion',
  contentSchema: 'completion',
  contentJson: 'completion',
  toolCall: 'completion',
  finishReason: 'completion',
  servedBy: 'completion',
  answeredBy: 'completion',
  maxFirstTokenMs: 'completion',
  maxTokens: 'completion',
  refused: ['chat'],
};

const needsCompletion = (key: ExpectKey): boolean => STEPS_BY_KEY[key] === 'completion';

function stepsTaking(key: ExpectKey): readonly StepKind[] {
  const steps = STEPS_BY_KEY[key];
  return steps === 'completion' ? ['chat'] : steps;
}

export function readExpect(
  step: Field,
  kind: StepKind | undefined,
  defaults: Field | undefined,
  chat: ChatAction | undefined,
): readonly Assertion[] {
  const expect = step.get('expect');
  const stepAssertions = readAssertions(expect);
  if (kind === undefined) return [];
  // A chat that could not be read has an error already.
  const isStream = chat === undefined || chat.fields['stream'] === true;
  const expectsRefusal = expect.get('refused').value === true;
  const whyNotApplicable = (key: ExpectKey): string | undefined => {
    if (!stepsTaking(key).includes(kind)) {
      const keysOfStep = Object.keys(STEPS_BY_KEY).filter((other) => isExpectKey(other) && stepsTaking(other).includes(kind));
      return `applies to ${stepsTaking(key).join(' and ')} steps only; this ${kind} step can expect ${keysOfStep.join(', ')}`;
    }
    if (expectsRefusal && needsCompletion(key)) return 'a refused chat has no reply; remove either this key or refused';
    return key === 'maxFirstTokenMs' && !isStream ? 'needs a stream; add stream: true to the chat' : undefined;
  };
  for (const key of expect.keys.filter(isExpectKey)) {
    const reason = whyNotApplicable(key);
    if (reason !== undefined) expect.get(key).failKey(reason);
  }
  if (chat !== undefined) warnOfIdleBans(expect.get('toolCall'), defaults?.get('toolCall'), chat);
  const own = stepAssertions.map(({ assertion }) => assertion);
  const expectsError =
    expectsRefusal ||
    own.some((assertion) => assertion.kind === 'status' && !assertion.accepted.some((status) => String(status).startsWith('2')));
  // An error has no completion, and its own schema replaces that of a success.
  const describesSuccess = (key: ExpectKey): boolean => needsCompletion(key) || (key === 'schema' && expect.get(key).exists);
  const defaultAssertions = defaults === undefined ? [] : readAssertions(defaults);
  const fitting = defaultAssertions.filter(({ key }) => whyNotApplicable(key) === undefined && !(expectsError && describesSuccess(key)));
  for (const { key } of fitting) step.source.usedDefaults.add(key);
  return withDefaults(
    own,
    fitting.map(({ assertion }) => assertion),
  );
}
