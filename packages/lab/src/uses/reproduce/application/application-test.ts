import { MARKER_IN_JSON } from 'aisbf-check/runs';
import { type BodyFile, bodyFilesOf, MARKER_PLACEHOLDER } from '../large-bodies.js';
import { sourceOf } from '../source-of.js';
import type { ApplicationRequest } from './application-requests.js';
import { describeResult } from './application-text.js';
import { type ApplicationRun, failuresIn } from './run-application.js';

/** A failure that comes by chance needs more requests, or the test would miss it in some runs. */
const ROUNDS_IF_INTERMITTENT = 10;
/** This is the default time limit of a test with a lab, and includes the lab's start. */
const DEFAULT_LIMIT_MS = 300_000;

const indented = (source: string, spaces: number): string => source.replaceAll('\n', `\n${' '.repeat(spaces)}`);

const hasMarker = ({ json = null }: ApplicationRequest): boolean => MARKER_IN_JSON.test(JSON.stringify(json));

/** In JSON, each marker is inside a string with double quotes, so that string can be closed before it. */
function bodySource({ json, text }: ApplicationRequest): string | undefined {
  if (json === undefined) return text === undefined ? undefined : JSON.stringify(text);
  // A deep indentation with spaces would look like a marker. A tab within a string is escaped.
  const [first, ...rest] = JSON.stringify(json, null, '\t')
    .split(MARKER_IN_JSON)
    .map((part) => part.replaceAll('\t', '  '));
  const afterMarkers = rest.map((part) => `" + cacheBypass()${part.startsWith('"') ? part.slice(1) : ` + "${part}`}`);
  return `JSON.stringify(${[first, ...afterMarkers].join('')})`;
}

function bodyFileSource(request: ApplicationRequest, { name }: BodyFile): string {
  const text = `readFileSync(new URL('${name}', import.meta.url), 'utf8')`;
  return hasMarker(request) ? `${text}.replaceAll('${MARKER_PLACEHOLDER}', JSON.stringify(cacheBypass()).slice(1, -1))` : text;
}

function fetchSource(request: ApplicationRequest, file: BodyFile | undefined): string {
  const { identity, method, path, headers, timeoutMs } = request;
  const hasToken = identity !== undefined && headers['authorization'] === undefined;
  const fields = Object.entries(headers).map(([name, value]) => `${sourceOf(name)}: ${sourceOf(value)}`);
  const body = file === undefined ? bodySource(request) : bodyFileSource(request, file);
  const options = [
    `method: ${sourceOf(method)}`,
    `headers: { ${[...(hasToken ? ["authorization: 'Bearer ' + apiKey"] : []), ...fields].join(', ')} }`,
    ...(body === undefined ? [] : [`body: ${indented(body, 2)}`]),
    "redirect: 'manual'",
    `signal: AbortSignal.timeout(${timeoutMs})`,
  ];
  return `fetch(new URL(baseURL).origin + ${sourceOf(path)}, {\n${options.map((option) => `  ${option},\n`).join('')}})`;
}

function testSource(run: ApplicationRun, isIntermittent: boolean, file: BodyFile | undefined): string | undefined {
  const { request, results } = run;
  const failures = failuresIn(run);
  const failure = failures.find(({ status }) => status === request.recordedStatus) ?? failures[0];
  if (failure === undefined) return undefined;
  const count = results.length * (isIntermittent && failures.length < results.length ? ROUNDS_IF_INTERMITTENT : 1);
  const waitMs = failures.some((one) => one.status === null || one.failure === 'too-slow') ? count * request.timeoutMs : 0;
  const limit = waitMs > DEFAULT_LIMIT_MS / 2 ? `, ${DEFAULT_LIMIT_MS + waitMs}` : '';
  const { identity, spec, expected } = request;
  const client =
    identity === undefined ? '{ baseURL } = lab.clientOptions()' : `{ baseURL, apiKey } = lab.clientOptions(${sourceOf(identity)})`;
  const bypass = hasMarker(request) ? ' cacheBypass() adds invisible text, so that no cached response is used.' : '';
  return `test(${JSON.stringify(`The application gets ${describeResult(failure)}: ${spec}`)}, async ({ lab }) => {
  const ${client};
  // Put your own client in place of fetch.${bypass}
  const send = () =>
    ${indented(fetchSource(request, file), 4)};
  const results = [];
  for (let count = 0; count < ${count}; count += 1) {
    results.push(await resultOf(send, ${indented(sourceOf(expected), 4)}));
  }
  expect(results).toContainEqual(${sourceOf(failure)});
}${limit});

`;
}

/** Returns a test for each request that failed, the names that they import from `aisbf-check/lab/reproduce`, and the files that they read. */
export function applicationTests(runs: readonly ApplicationRun[], isIntermittent: boolean) {
  const failed = runs.filter((run) => failuresIn(run).length > 0);
  const files = bodyFilesOf(failed.map(({ request }) => request));
  return {
    source: failed.map((run) => testSource(run, isIntermittent, files.get(run.request))).join(''),
    files: [...files.values()],
    imports: [...(failed.some(({ request }) => hasMarker(request)) ? ['cacheBypass'] : []), ...(failed.length > 0 ? ['resultOf'] : [])],
  };
}
