import type { Vitest } from 'vitest/node';

/** Matches a line of Vitest's reporter `github-actions`. The title is `FILE > SPEC > on NODE`, and `spec` is all but its last part. */
const ANNOTATION = /^\n::error file=[^,]*\.(?:ya?ml|json),title=(?:[^,]* > finding%3A [^,]*|(?<spec>[^,]*) > [^,]*),/i;

/** Keeps one GitHub annotation for each failed spec. Vitest makes one for each node, has no option for that, and GitHub shows only ten. */
export function mergeAnnotations(logger: Pick<Vitest['logger'], 'log'>): void {
  const log = logger.log.bind(logger);
  const annotated = new Set<string>();
  logger.log = (...args: unknown[]) => {
    const match = typeof args[0] === 'string' ? ANNOTATION.exec(args[0]) : null;
    if (match === null) return log(...args);
    // A finding has a position only if it repeats the error of a spec.
    const spec = match.groups?.['spec'];
    if (spec === undefined || annotated.has(spec)) return;
    annotated.add(spec);
    log(...args);
  };
}
