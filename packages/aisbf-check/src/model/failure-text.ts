/** The other codes are plain English without their hyphens, as `too-slow` is. */
const TEXTS: ReadonlyMap<string, string> = new Map([
  ['anothers-answer', 'response to another request'],
  ['balancer-failed', 'failed reads'],
  ['body-timeout', 'timeout during the response'],
  ['connect-timeout', 'timeout while connecting'],
  ['differs-no-majority', 'nodes differ'],
  ['garbage', 'malformed response'],
  ['headers-timeout', 'timeout'],
  ['key-elsewhere', 'cache entry under another prefix'],
  ['key-nowhere', 'no cache entry'],
  ['let-in', 'wrongly accepted'],
  ['no-answer', 'no response'],
  ['observer', 'failure of this machine'],
  ['of-neighbour', 'node of another environment'],
  ['store-refused', 'no connection'],
  ['store-timeout', 'timeout'],
  ['upstream-failed', 'call to the provider failed'],
  ['upstream-garbled', 'malformed response from the provider'],
  ['upstream-rate-limited', 'rate limit of the provider'],
]);

/** Words a result code, the meaning of a chat or the class of a connection error for a report. */
export const failureText = (code: string): string => TEXTS.get(code) ?? code.replaceAll('-', ' ');
