import { difference, uniq } from 'es-toolkit';
import { readingOf } from './recorded-response.js';
import { decisiveObservation, lostItsTools } from './spec-failures.js';
import type { Attempt, ReproductionTrial } from './trial.js';

type Setup = Pick<ReproductionTrial, 'faults' | 'causes' | 'replays'>;

const nameFaults = (faults: readonly string[]): readonly string[] =>
  faults.length === 0 ? [] : [`the ${faults.length === 1 ? 'fault' : 'faults'} ${faults.join(', ')}`];

const joinParts = (replays: boolean, parts: readonly string[]): string =>
  [...(replays ? ['the recorded responses'] : []), ...parts].join(' and ') || 'no injected fault';

/** Names all that a trial injected. */
export const trialName = ({ faults, replays }: Setup): string => joinParts(replays, nameFaults(faults));

export const similarFaults = ({ faults, causes = [] }: Setup): readonly string[] => difference(faults, causes);

/** Says how well the cause is known if a fault gives only similar failures. */
export const howWellKnown = ({ causes = [] }: Setup): string => (causes.length > 0 ? 'only partly known' : 'not known');

/** A reader takes a fault in a headline for the cause, so this names only the faults that are one. */
export function namedSetup(setup: Setup): string {
  const similar = similarFaults(setup).length === 0 ? [] : ['a fault that only gives similar failures'];
  return joinParts(setup.replays, [...nameFaults(setup.causes ?? []), ...similar]);
}

/** Returns the words after the outcome in the first line of the result. */
export function headlineOf(setup: Setup, routes: readonly string[]): string {
  if (setup.faults.length > 0 || setup.replays) return `with ${namedSetup(setup)}`;
  return routes.length > 0 ? 'by giving each node the routes that it listed in the run' : 'on healthy nodes, without any fault';
}

export function similarLines(setup: Setup): readonly string[] {
  const faults = similarFaults(setup);
  const verb = faults.length === 1 ? 'gives' : 'give';
  return nameFaults(faults).map((names) => `${names} ${verb} similar failures, which does not prove a cause`);
}

export const lostToolsLines = ({ view }: Pick<Attempt, 'view'>): readonly string[] =>
  view?.cases.some((judged) => lostItsTools(view, judged))
    ? ['the chat reaches a provider of the type ollama, to which nodes pass no tools']
    : [];

/** Returns the statuses with which nodes rejected the requests of the failed tests. It is empty if any test failed in another way. */
function rejectionStatuses({ view }: Pick<Attempt, 'view'>): readonly number[] {
  const statuses = (view?.cases ?? [])
    .filter(({ result }) => result.status === 'fail')
    .map((judged) => {
      const observation = view && decisiveObservation(view, judged);
      const { status = 0, author } = observation === undefined ? {} : readingOf(observation);
      return author === 'node' && status >= 400 ? status : undefined;
    });
  return statuses.every((status) => status !== undefined) ? uniq(statuses) : [];
}

/** @param routes the routes in which the lab's nodes differ from healthy ones */
export function causeLines(best: Pick<Attempt, 'trial' | 'view'>, routes: readonly string[]): readonly string[] {
  const { trial } = best;
  if (trial.outcome === 'replayed') return ['not known: a replay shows only the symptom'];
  if (similarFaults(trial).length > 0) return [`${howWellKnown(trial)}: similar failures do not prove a cause`];
  if (trial.faults.length > 0 || routes.length > 0) return ['this is one cause that gives these failures; your cluster may have another'];
  const statuses = rejectionStatuses(best);
  const cause =
    statuses.length > 0
      ? `AISBF itself rejects this request with status ${statuses.join(' or ')}. Check its path, model and token, and what the test expects`
      : 'healthy nodes with your routes give the same result. Check what the tests expect, and whether they need data that a lab lacks';
  return [lostToolsLines(best)[0] ?? cause];
}
