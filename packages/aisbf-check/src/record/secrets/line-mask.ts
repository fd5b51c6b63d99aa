import { groupBy } from 'es-toolkit';
import { TextSet } from './text-set.js';

const MIN_MASKED_LENGTH = 4;

/** Returns a function that masks secrets in a line of a spec file. A mask has the length of its secret, so that a caret stays in its column. */
export function createLineMask(secrets: readonly string[]): (line: string) => string {
  const spellings = secrets
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1), secret.replaceAll("'", "''")])
    .filter(({ length }) => length >= MIN_MASKED_LENGTH);
  const whole = new TextSet(spellings);
  const byBeginning = groupBy(spellings, (secret) => secret.slice(0, MIN_MASKED_LENGTH));
  return (original) => {
    const line = whole.replaceIn(original, ({ member }) => '*'.repeat(member.length));
    // A long line may end within a secret.
    for (let start = 0; start <= line.length - MIN_MASKED_LENGTH; start++) {
      const candidates = byBeginning[line.slice(start, start + MIN_MASKED_LENGTH)];
      if (candidates?.some((secret) => secret.startsWith(line.slice(start)))) return line.slice(0, start).padEnd(line.length, '*');
    }
    return line;
  };
}
