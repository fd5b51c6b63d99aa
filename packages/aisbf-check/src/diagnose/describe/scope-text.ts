import type { FailureScope } from '../facts/failure-scope.js';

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
