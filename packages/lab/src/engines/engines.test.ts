import { describe, expect, it } from 'vitest';
import type { Engine } from './engine.js';
import { chooseEngine, chooseNativeFirst } from './engines.js';

const engine = (name: Engine['name'], available: true | string): Engine => ({
  name,
  available: async () => available,
  describe: async () => name,
  start: () => Promise.reject(new Error('Failed to start: nobody asked for that. Please report this.')),
});

const noDocker = engine('docker', 'no container engine responds. Please start Docker');
const noNative = engine('native', 'mariadbd not found. Please run apt-get install mariadb-server');
const chosen = async (wanted: Engine['name'] | 'auto', ...engines: readonly Engine[]) =>
  (await chooseEngine(wanted, undefined, engines)).name;

describe('chooseEngine', () => {
  it('picks the first available engine for auto', async () => {
    expect(await chosen('auto', engine('docker', true), engine('native', true))).toBe('docker');
    expect(await chosen('auto', noDocker, engine('native', true))).toBe('native');
  });

  it('picks the named engine and never falls back to another', async () => {
    expect(await chosen('native', engine('docker', true), engine('native', true))).toBe('native');
    await expect(chosen('docker', noDocker, engine('native', true))).rejects.toThrow(
      /no engine can be used here\.\n {2}docker: no container engine responds\. Please start Docker\.$/,
    );
  });

  it('lists each engine and its reason if none is available', async () => {
    await expect(chosen('auto', noDocker, noNative)).rejects.toThrow(
      'Failed to start the lab: no engine can be used here.\n' +
        '  docker: no container engine responds. Please start Docker.\n' +
        '  native: mariadbd not found. Please run apt-get install mariadb-server.',
    );
  });
});

describe('chooseNativeFirst', () => {
  it.each([
    ['both run', engine('docker', true), engine('native', true), 'native'],
    ['Docker is missing', noDocker, engine('native', true), 'native'],
    ['MariaDB is missing', engine('docker', true), noNative, 'docker'],
  ])('if %s', async (_case, docker, native, expected) => {
    expect(await chooseNativeFirst([docker, native])).toBe(expected);
  });

  it('says what to install if neither runs', async () => {
    await expect(chooseNativeFirst([noDocker, noNative])).rejects.toThrow(/native: mariadbd not found.*docker: no container engine/s);
  });
});
