import { ClusterFileError, describeProblems, type Problem } from '../../cluster-file/problem.js';
import { messageOf } from '../../record/record-error.js';

/** Matches the path of a key that says who runs a spec, where and when, or what it expects. */
const OUTSIDE_REQUEST =
  /^(?:(?:specs|defaults|steps|cleanup)?(?:\[\d+\])?\.)*(?:name|as|on|passes|tags|severity|skip|survives|expect|capture|within|timeoutMs|effect|cache)(?:$|[.[])/;

const mayQuoteRequest = ({ file, path }: Problem): boolean =>
  (file !== undefined || /^specs\[\d+\]\./.test(path)) && !OUTSIDE_REQUEST.test(path);

/** Words an error in the configuration for another service. Of a mistake in the request of a spec, it gives only the position. */
export function shareableMistakes(error: unknown): string {
  if (!(error instanceof ClusterFileError) || !error.problems.some(mayQuoteRequest)) return messageOf(error);
  const problems = error.problems.map((problem) =>
    mayQuoteRequest(problem) ? { ...problem, path: '', message: 'has a mistake, which aisbf-check doctor describes' } : problem,
  );
  return describeProblems({ file: error.file, name: 'specs of', page: 'specs' }, problems);
}
