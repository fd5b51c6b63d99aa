import { ClusterFileError, describeProblems, type Problem } from '../cluster-file/problem.js';
import { messageOf } from '../model/message-of.js';

/** These keys of a spec (a user's test) say who runs it, where and when, or what it expects. Others, such as `chat`, may be private. */
const KEYS_OUTSIDE_REQUEST = [
  ...['name', 'as', 'on', 'passes', 'tags', 'severity', 'skip', 'survives'],
  ...['expect', 'capture', 'within', 'timeoutMs', 'effect', 'cache'],
];

/**
 * Matches the leading segments of a path, up to the keys of a spec or step. Each is one of the 4 names, an index, or both, and then a dot.
 * @example `specs[0].steps[1].` in `specs[0].steps[1].chat.model`, or `[0].` in `[0].chat`, if the spec file is a plain list
 */
const PATH_TO_SPEC_OR_STEP = /^(?:(?:specs|defaults|steps|cleanup)?(?:\[\d+\])?\.)*/;
/** A key ends where `.KEY` or `[INDEX]` begins. */
const END_OF_KEY = /[.[]/;
/** Matches the path of a key in a spec that is written in the cluster file itself, such as `specs[0].chat`. */
const IN_INLINE_SPEC = /^specs\[\d+\]\./;

/**
 * Decides whether the description of a mistake may quote the request of a spec.
 * @example It is true for a mistake at `specs[0].chat.messages`, and false for one at `specs[0].expect.status` or `nodes[1].url`.
 */
function mayQuoteRequest({ file, path }: Problem): boolean {
  // A problem has a `file` only if it lies in a spec file, and not in the cluster file.
  const isInSpec = file !== undefined || IN_INLINE_SPEC.test(path);
  const [keyInSpec = ''] = path.replace(PATH_TO_SPEC_OR_STEP, '').split(END_OF_KEY);
  return isInSpec && !KEYS_OUTSIDE_REQUEST.includes(keyInSpec);
}

/** Leaves only the file, line and column of a problem. Its path goes too, because it may name a field of the request. */
const withPositionOnly = (problem: Problem): Problem => ({
  ...problem,
  path: '',
  message: 'has a mistake, which aisbf-check doctor describes',
});

/**
 * Returns the message of an error for an alert, which goes to a service such as Slack. If the error is about mistakes in the cluster file
 * or its specs, the message does not describe those that may quote a request.
 * @example A mistake in a `chat` is reported as `specs/app.yaml:9:5 has a mistake, which aisbf-check doctor describes`.
 */
export function shareableMistakes(error: unknown): string {
  if (!(error instanceof ClusterFileError) || !error.problems.some(mayQuoteRequest)) return messageOf(error);
  const problems = error.problems.map((problem) => (mayQuoteRequest(problem) ? withPositionOnly(problem) : problem));
  // `name` and `page` complete the sentences `Failed to read the specs of FILE` and `aisbf-check explain specs describes every key`.
  return describeProblems({ file: error.file, name: 'specs of', page: 'specs' }, problems);
}
