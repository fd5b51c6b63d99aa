import { showsAuthor } from '../../contracts/author.js';
import type { RunView } from '../../judge/run-view.js';
import { pathRoot } from '../../model/path-root.js';
import { plural } from '../../model/plural.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { hasSucceeded, sentTo } from '../facts/failed-exchanges.js';
import type { FailureScope } from '../facts/failure-scope.js';

/** A scope is found among some requests only, so what it says of the others is counted over all that the target got. */
export function scopeFacts(view: RunView, target: string, scope: FailureScope | undefined): readonly string[] {
  function factsAbout(kind: string, isOfKind: (request: HttpRequest) => boolean): readonly string[] {
    const others = sentTo(view, target).filter(({ request }) => showsAuthor(request) && !isOfKind(request));
    const failedCount = others.filter((other) => !hasSucceeded(view, other)).length;
    if (failedCount === 0) return [`every ${kind} fails; other requests pass`];
    return [`every ${kind} failed, and so did ${failedCount} of ${plural(others.length, 'other request')}`];
  }

  switch (scope?.by) {
    case undefined:
      return [];
    case 'method':
      return factsAbout(`${scope.method} request`, ({ method }) => method === scope.method);
    case 'path':
      return factsAbout(`request under ${scope.path}`, ({ path }) => pathRoot(path) === scope.path);
    case 'streaming':
      return factsAbout(
        `${scope.isStream ? 'streaming' : 'non-streaming'} request`,
        ({ chat }) => Boolean(chat?.stream) === scope.isStream,
      );
    case 'chance':
      return [`only some requests fail: ${scope.failed} of ${scope.of} chats`];
  }
}
