import type { FailureScope } from '../facts/failure-scope.js';

/** Returns a line of evidence that states which requests fail, such as `every POST request fails, and no other`. Without a scope there is none. */
export function scopeFacts(scope: FailureScope | undefined): readonly string[] {
  switch (scope?.by) {
    case undefined:
      return [];
    case 'method':
      return [`every ${scope.method} request fails, and no other`];
    case 'path':
      return [`every request below ${scope.path} fails, and no other`];
    case 'streaming':
      return [`every request ${scope.isStream ? 'with' : 'without'} a stream fails, and no other`];
    case 'chance':
      return [`only part of the requests fail: ${scope.failed} of ${scope.of} chats`];
  }
}
