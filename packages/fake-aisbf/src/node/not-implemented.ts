/** Marks a response that the fake gives only because it has no code for the request. A released node may serve that request. */
export function notImplemented(response: Response): Response {
  response.headers.set('x-fake-aisbf', 'not-implemented');
  return response;
}
