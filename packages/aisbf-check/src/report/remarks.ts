import { readResponse } from '../contracts/reading.js';
import type { Diagnosis } from '../diagnose/diagnosis.js';
import { blockingProviders } from '../diagnose/facts/blocking-providers.js';
import { unreportedFailures } from '../diagnose/facts/failed-probes.js';
import { groupedBy } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { destinationName } from '../model/key.js';
import type { Observation } from '../model/observation.js';
import { plural } from './words.js';

/** The most kinds of failed probes that one remark lists. */
const MAX_KINDS = 2;

function describeFailure({ question, outcome }: Observation): string {
  const result = outcome.kind === 'unanswered' ? outcome.class : `HTTP ${readResponse(question, outcome).status}`;
  if (!('to' in question)) return `${result} from ${question.kind === 'redis' ? 'Redis' : 'MySQL'}`;
  const target = destinationName(question.to);
  if (question.kind === 'tls') return `${result} for a TLS handshake with ${target}`;
  const { provider } = question.factors;
  if (question.chat === undefined) return `${result} for ${question.method} ${question.path.split('?')[0]} on ${target}`;
  return `${result} for a chat${provider === undefined ? '' : ` over ${provider}`} on ${target}`;
}

function remarkOnFailures(failures: readonly Observation[]): readonly string[] {
  if (failures.length === 0) return [];
  const kinds = [...groupedBy(failures, describeFailure)].toSorted(
    ([a, first], [b, second]) => second.length - first.length || a.localeCompare(b),
  );
  const shown = kinds.slice(0, MAX_KINDS).map(([kind, { length }]) => `${length} x ${kind}`);
  return [
    `${plural(failures.length, 'probe')} failed outside any finding: ${[...shown, ...(kinds.length > MAX_KINDS ? ['and others'] : [])].join(', ')}`,
  ];
}

function remarksOnSlowProviders(view: RunView, findings: readonly Finding[]): readonly string[] {
  const suspects = findings.flatMap(({ culprits }) => culprits.flatMap(({ factor, level }) => (factor === 'provider' ? level : [])));
  return blockingProviders(view)
    .filter(({ provider }) => !suspects.includes(provider))
    .map(({ provider, calls }) => {
      const seconds = Math.round(Math.min(...calls.map(({ durationMs }) => durationMs)) / 1000);
      return `chats over ${provider} take ${seconds} s or more, and a node serves no other request meanwhile`;
    });
}

/** Returns the remarks of a run: sentences about failed probes and slow providers that are not findings and change no result. */
export const remarksOf = (view: RunView, diagnosis: Diagnosis): readonly string[] => [
  ...remarkOnFailures(unreportedFailures(view, diagnosis)),
  ...remarksOnSlowProviders(view, diagnosis.findings),
];
