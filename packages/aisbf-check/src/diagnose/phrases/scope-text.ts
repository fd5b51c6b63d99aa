import type { FailureScope } from '../facts/failure-scope.js';

export function scopeFacts(scope: FailureScope | undefined): readonly string[] {
  switch (scope?.by) {
    case undefined:
      return [];
    case 'method':
      return [`every ${scope.method} request fails; other requests pass`];
    case 'path':
      return [`every request under ${scope.path} fails; other requests pass`];
    case 'streaming':
      return [`every ${scope.isStream ? 'streaming' : 'non-streaming'} request fails; other requests pass`];
    case 'chance':
      return [`only some requests fail: ${scope.failed} of ${scope.of} chats`];
  }
}
