import { plural } from 'aisbf-check/commands';
import { groupBy, omit } from 'es-toolkit';
import type { Alert } from './alert-schema.js';
import { alertDetailLines, alertTitle, type Message, nextLines, subjectOf, titlePrefixOf } from './alert-text.js';
import { shorten } from './channels/shorten.js';

/** With these lengths, a digest that lists 15 findings fits the 28 KB of Teams. */
const MAX_DETAIL_LENGTH = 300;
const MAX_TITLE_LENGTH = 150;

/** For example `New in shop: 200 findings; resolved: 3`. */
function digestTitle(alerts: readonly Alert[], cluster: string): string {
  const counts = Object.entries(groupBy(alerts, titlePrefixOf)).map(([prefix, { length }], index) =>
    index === 0 ? `${prefix} in ${cluster}: ${plural(length, 'finding')}` : `${prefix.toLowerCase()}: ${length}`,
  );
  return shorten(counts.join('; '), MAX_DETAIL_LENGTH);
}

/**
 * Words many alerts as one message: the first in full, and the titles of the others.
 * @param alerts the most urgent first
 */
export function digestOf(alerts: readonly [Alert, ...Alert[]], maxListed: number): Message {
  // Only some kinds of alerts carry the problems of the run.
  const lead = alerts.find(({ problems }) => problems !== undefined) ?? alerts[0];
  const others = alerts.filter((alert) => alert !== lead);
  const details = [alertTitle(lead), ...alertDetailLines(omit(lead, ['next']))];
  const unlistedCount = others.length - maxListed;
  return {
    title: digestTitle(alerts, lead.cluster),
    lines: [
      ...details.map((line) => shorten(line, MAX_DETAIL_LENGTH)),
      ...nextLines(lead),
      ...others.slice(0, maxListed).map((alert) => shorten(`${titlePrefixOf(alert)}: ${subjectOf(alert)}`, MAX_TITLE_LENGTH)),
      ...(unlistedCount > 0 ? [`The report and the history have ${plural(unlistedCount, 'more finding')}.`] : []),
    ],
  };
}
