import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type StartedTcpFaultProxy, startTcpFaultProxy } from '../../../packages/lab/src/components/net/wire.js';
import { echoServer } from './support/echo-server.js';
import { tcpClient } from './support/tcp-client.js';

type Echo = Awaited<ReturnType<typeof echoServer>>;

/** Vitest's default timeout of 1 second is too short on a busy machine. */
const eventually = (holds: () => void) => vi.waitFor(holds, 30_000);

let echo: Echo;
let wire: StartedTcpFaultProxy;

beforeEach(async () => {
  echo = await echoServer('one');
  wire = await startTcpFaultProxy({ name: 'test', to: echo.endpoint });
});
afterEach(async () => {
  await wire.close();
  echo.close();
});

async function client() {
  const connection = await tcpClient(wire.port);
  onTestFinished(() => void connection.socket.destroy());
  return connection;
}

describe('a healthy wire', () => {
  test('forwards both directions and counts its connections', async () => {
    const one = await client();
    one.send('a');
    await eventually(() => expect(one.received()).toBe('one:a'));
    await client();
    expect(wire.connections).toBe(2);
  });

  test('forwards a half-close, and the data that the other side sends after it', async () => {
    const one = await client();
    one.socket.end('last');
    await one.closed;
    expect(one.received()).toBe('one:last');
    expect(one.error()).toBeUndefined();
  });

  test('forwards megabytes completely and in order', async () => {
    const one = await client();
    const sent = Array.from({ length: 40_000 }, (_, index) => `${index};`.padStart(64)).join('');
    one.send(sent);
    await eventually(() => expect(one.received().replaceAll('one:', '')).toHaveLength(sent.length));
    expect(one.received().replaceAll('one:', '')).toBe(sent);
  });

  test.runIf(process.platform === 'linux')('connects from the given source address', async () => {
    const from = await startTcpFaultProxy({ name: 'from', to: echo.endpoint, from: '127.0.1.7' });
    onTestFinished(() => from.close());
    const one = await tcpClient(from.port);
    onTestFinished(() => void one.socket.destroy());
    one.send('a');
    await eventually(() => expect(one.received()).toBe('one:a'));
    expect(echo.remoteAddresses).toEqual(['127.0.1.7']);
  });

  test('resets the client if the target is unreachable', async () => {
    echo.close();
    const one = await client();
    await one.closed;
    expect(one.error()).toBe('ECONNRESET');
  });
});

describe('network faults', () => {
  test('a delay holds the response back, and revert releases it at once', async () => {
    wire.delay(3_600_000);
    const one = await client();
    one.send('a');
    await eventually(() => expect(echo.remoteAddresses).toHaveLength(1));
    expect(one.received()).toBe('');
    await wire.revert();
    await eventually(() => expect(one.received()).toBe('one:a'));
  });

  test('a delayed response takes at least the given time', async () => {
    wire.delay(120);
    const one = await client();
    const sent = performance.now();
    one.send('a');
    await eventually(() => expect(one.received()).toBe('one:a'));
    expect(performance.now() - sent).toBeGreaterThanOrEqual(115);
  });

  test('a black hole accepts connections but forwards nothing, and revert delivers the pending data', async () => {
    const before = await client();
    before.send('a');
    await eventually(() => expect(before.received()).toBe('one:a'));
    wire.blackhole();
    const during = await client();
    during.send('b');
    before.send('b');
    await eventually(() => expect(wire.connections).toBe(2));
    expect(during.error()).toBeUndefined();
    expect(echo.remoteAddresses).toHaveLength(1);
    expect(during.received()).toBe('');
    await wire.revert();
    await eventually(() => expect([before.received(), during.received()]).toEqual(['one:aone:b', 'one:b']));
  });

  test('a black hole hides that the target has gone', async () => {
    const one = await client();
    one.send('a');
    await eventually(() => expect(one.received()).toBe('one:a'));
    wire.blackhole();
    echo.close();
    const other = await client();
    other.send('b');
    expect([one.socket.closed, other.socket.closed]).toEqual([false, false]);
    await wire.revert();
    await Promise.all([one.closed, other.closed]);
  });

  test('a reset closes open and new connections', async () => {
    const one = await client();
    one.send('a');
    await eventually(() => expect(one.received()).toBe('one:a'));
    wire.reset();
    await one.closed;
    expect(one.error()).toBe('ECONNRESET');
    const two = await client();
    await two.closed;
    expect(two.error()).toBe('ECONNRESET');
    await wire.revert();
    const three = await client();
    three.send('c');
    await eventually(() => expect(three.received()).toBe('one:c'));
  });

  test('every third new connection is reset, and open ones are kept', async () => {
    const kept = await client();
    wire.reset(3);
    const outcomes: string[] = [];
    for (const _ of [1, 2, 3, 4, 5, 6]) {
      const one = await client();
      one.send('x');
      await Promise.race([one.closed, eventually(() => expect(one.received()).toBe('one:x'))]);
      outcomes.push(one.error() ?? one.received());
    }
    expect(outcomes).toEqual(['one:x', 'one:x', 'ECONNRESET', 'one:x', 'one:x', 'ECONNRESET']);
    kept.send('y');
    await eventually(() => expect(kept.received()).toBe('one:y'));
  });

  test('a throttled wire is slow, and revert lets the remaining data through', async () => {
    wire.throttle(10);
    const one = await client();
    one.send('x'.repeat(10_000));
    await eventually(() => expect(one.received()).not.toBe(''));
    expect(one.received().length).toBeLessThan(100);
    await wire.revert();
    await eventually(() => expect(one.received().replaceAll('one:', '')).toHaveLength(10_000));
  });

  test('a refusing wire closes its port, and reopens it after the revert', async () => {
    const { port } = wire;
    const open = await client();
    await wire.refuse();
    await wire.refuse();
    await open.closed;
    const refused = await client();
    await refused.closed;
    expect(refused.error()).toBe('ECONNREFUSED');
    await wire.revert();
    expect(wire.port).toBe(port);
    const back = await client();
    back.send('a');
    await eventually(() => expect(back.received()).toBe('one:a'));
  });

  test('retargeting a wire closes its open connections', async () => {
    const other = await echoServer('two');
    onTestFinished(() => other.close());
    const open = await client();
    open.send('a');
    await eventually(() => expect(open.received()).toBe('one:a'));
    wire.retarget(other.endpoint);
    await open.closed;
    const fresh = await client();
    fresh.send('a');
    await eventually(() => expect(fresh.received()).toBe('two:a'));
  });
});

test('a wire fails to start on a port that is in use', async () => {
  await expect(startTcpFaultProxy({ name: 'second', to: echo.endpoint, port: wire.port })).rejects.toThrow(
    /Failed to start wire second: port \d+ /,
  );
});
