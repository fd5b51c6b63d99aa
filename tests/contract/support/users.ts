import { it } from 'vitest';

/** Whether a release knows users. A release that cannot open MySQL does not, but it runs all other tests. */
export type Users = 'users' | 'no users';

/** Returns `it` if the release knows users. Otherwise the test is not registered, so it does not count as skipped. */
export function itForUsers(users: Users): (title: string, test: () => Promise<void>) => void {
  return users === 'users' ? (title, test) => it(title, test) : () => undefined;
}
