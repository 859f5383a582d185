import { describe, expect, it } from 'vitest';
import type { NodeConfig } from '../config/node-config.ts';
import { OwnAddress } from './own-address.ts';

const [uplink, lan, peer] = ['10.0.2.15', '10.9.0.1', '10.9.0.2'];
const ack = { remoteHost: peer };
const overLan = { remoteHost: peer, localHost: lan };

interface Start {
  readonly host?: string;
  /** The hosts in the Raft configuration, by node name. */
  readonly recorded?: Readonly<Record<string, string>>;
  readonly detected?: NodeConfig['detected'];
}

function start({
  host = uplink,
  recorded = {},
  detected = ['gossip', 'rpc', 'clients'],
}: Start = {}) {
  const advertised = {
    gossip: { host, port: 8401 },
    rpc: { host, port: 8400 },
    clients: { host, port: 8400 },
  };
  const machine = { hosts: ['127.0.0.1', uplink, lan], guess: uplink };
  const changes: string[] = [];
  const servers = Object.entries(recorded).map(
    ([id, at]) => ({ id, address: `${at}:8400`, suffrage: 'voter' }) as const,
  );
  const own = new OwnAddress({
    config: { nodeName: 'n1', advertised, detected, electionTimeoutMs: 1000 },
    configuration: () => ({ servers }),
    localHosts: () => machine.hosts,
    guessHost: () => machine.guess,
    onChanged: () => changes.push(advertised.gossip.host),
  });
  return { own, advertised, machine, changes };
}

describe('the guessed address', () => {
  it('is replaced by the recorded one, but not before the machine has that address', () => {
    const { own, machine, changes } = start({ recorded: { n1: lan, n2: peer } });
    machine.hosts = [uplink];
    own.checkInterfaces();
    expect(changes).toEqual([]);
    machine.hosts = [uplink, lan];
    own.checkInterfaces();
    own.checkInterfaces();
    expect(changes).toEqual([lan]);
  });

  it.each<Start>([
    { recorded: { n1: lan } },
    { recorded: { n1: '127.0.0.1', n2: peer } },
    { recorded: { n1: lan, n2: peer }, detected: ['gossip'] },
  ])('is kept if the record proves nothing about it: %j', (options) => {
    const { own, changes } = start(options);
    own.checkInterfaces();
    expect(changes).toEqual([]);
  });

  it('is guessed again on a single node that started without a network', () => {
    const { own, machine, changes } = start({ host: '127.0.0.1', recorded: { n1: '127.0.0.1' } });
    for (const guess of ['127.0.0.1', lan, uplink]) {
      machine.guess = guess;
      own.checkInterfaces();
    }
    expect(changes).toEqual([lan]);
  });
});

describe('contact through another address', () => {
  it('replaces an address that keeps failing, even the recorded one', () => {
    const { own, changes } = start({ recorded: { n1: uplink, n2: peer } });
    own.onContact(overLan, 10_000);
    own.onContact(overLan, 12_999);
    expect(changes).toEqual([]);
    own.onContact(overLan, 13_000);
    own.checkInterfaces();
    expect(changes).toEqual([lan]);
  });

  it('leaves the configured addresses alone', () => {
    const { own, advertised } = start({ detected: ['gossip', 'rpc'] });
    for (const now of [0, 3000]) own.onContact(overLan, now);
    expect(advertised).toEqual({
      gossip: { host: lan, port: 8401 },
      rpc: { host: lan, port: 8400 },
      clients: { host: uplink, port: 8400 },
    });
  });

  it.each([ack, { remoteHost: peer, localHost: uplink }])(
    'does not replace an address that works: %j',
    (contact) => {
      const { own, changes } = start();
      for (const now of [0, 3000, 6000]) {
        own.onContact(overLan, now);
        own.onContact(contact, now + 1);
      }
      expect(changes).toEqual([]);
    },
  );

  it('counts only if the member is on another machine', () => {
    const { own, changes } = start();
    for (const now of [0, 3000]) own.onContact({ remoteHost: lan, localHost: lan }, now);
    expect(changes).toEqual([]);
    own.onContact(overLan, 4000);
    own.onContact({ remoteHost: uplink }, 5000);
    own.onContact(overLan, 7000);
    expect(changes).toEqual([lan]);
  });
});
