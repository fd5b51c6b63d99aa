import { expect, it } from 'vitest';
import { DeferredWork } from './deferred-work.js';

const turn = () => new Promise((resolve) => setImmediate(resolve));

it('defers tasks and runs all of them in order', async () => {
  const done: number[] = [];
  const backlog = new DeferredWork(100);
  for (let nth = 0; nth < 50; nth++) backlog.add(() => done.push(nth));
  expect(done).toEqual([]);
  await backlog.flush();
  expect(done).toEqual(Array.from({ length: 50 }, (_, nth) => nth));
});

it('takes more work after it was empty', async () => {
  const done: string[] = [];
  const backlog = new DeferredWork(100);
  backlog.add(() => done.push('first'));
  await backlog.flush();
  backlog.add(() => done.push('second'));
  await backlog.flush();
  expect(done).toEqual(['first', 'second']);
});

it('runs the oldest task at once if the queue is full', () => {
  const done: number[] = [];
  const backlog = new DeferredWork(2);
  for (let nth = 0; nth < 5; nth++) backlog.add(() => done.push(nth));
  expect(done).toEqual([0, 1, 2]);
});

it('yields to the event loop between long tasks', async () => {
  const done: string[] = [];
  const backlog = new DeferredWork(100);
  const until = (end: number) => {
    while (performance.now() < end);
  };
  for (let nth = 0; nth < 3; nth++) {
    backlog.add(() => {
      until(performance.now() + 3);
      done.push('rest');
    });
  }
  await turn();
  done.push('came in');
  await backlog.flush();
  expect(done.indexOf('came in')).toBeLessThan(2);
  expect(done.filter((what) => what === 'rest')).toHaveLength(3);
});

it('runs the other tasks if one fails, and throws its error', async () => {
  const done: string[] = [];
  const backlog = new DeferredWork(100);
  backlog.add(() => {
    throw new Error('no room');
  });
  backlog.add(() => done.push('the rest'));
  await expect(backlog.flush()).rejects.toThrow('no room');
  expect(done).toEqual(['the rest']);
});
