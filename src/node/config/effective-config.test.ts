import { expect, it } from 'vitest';
import { effectiveConfig, renderEffective } from './effective-config.ts';
import { loadConfig } from './load-config.ts';

const input = {
  flags: { 'start-join-addrs': 'a:1,[::1]:2', 'data-dir': 'data', 'memory-max': '1GiB' },
  env: { MOKV_LOG_LEVEL: 'warn' },
  home: '/h',
  cwd: '/w',
  hostname: 'n1',
};

it('shows every key with its value and its source', async () => {
  expect(renderEffective(await loadConfig(input)).split('\n')).toEqual([
    'data-dir                  /w/data                  flag --data-dir',
    'node-name                 n1                       default',
    'bind-addr                 127.0.0.1:8401           default',
    'rpc-port                  8400                     default',
    'advertise-addr            127.0.0.1:8401           default',
    'advertise-rpc-addr        127.0.0.1:8400           default',
    'advertise-client-addr     127.0.0.1:8400           default',
    'start-join-addrs          a:1, [::1]:2             flag --start-join-addrs',
    'bootstrap                 false                    default',
    'founders                  -                        default',
    'statefulset               -                        default',
    'set-aside                 -                        default',
    'non-voter                 false                    default',
    'leader-priority           0                        default',
    'hold-version              false                    default',
    'insecure                  false                    default',
    'cert-dir                  /h/.mokv                 default',
    'acl-model-file            /h/.mokv/model.conf      default',
    'acl-policy-file           /h/.mokv/policy.csv      default',
    'server-tls-cert-file      /h/.mokv/server.pem      default',
    'server-tls-key-file       /h/.mokv/server-key.pem  default',
    'server-tls-ca-file        /h/.mokv/ca.pem          default',
    'peer-tls-cert-file        /h/.mokv/peer.pem        default',
    'peer-tls-key-file         /h/.mokv/peer-key.pem    default',
    'peer-tls-ca-file          /h/.mokv/ca.pem          default',
    'tls-hosts                 -                        default',
    'tls-crl-file              -                        default',
    'client-auth               certificate              default',
    'tls-min-version           1.2                      default',
    'tls-ciphers               -                        default',
    'gossip-key-file           /h/.mokv/gossip.key      default',
    'insecure-gossip           false                    default',
    'leave-on-terminate        false                    default',
    'verify-every              10m                      default',
    'remove-dead-after         never                    default',
    'election-timeout          1s                       default',
    'metrics-addr              127.0.0.1                default',
    'metrics-port              4000                     default',
    'log-level                 warn                     env MOKV_LOG_LEVEL',
    'log-format                auto                     default',
    'audit-file                /w/data/audit.log        default',
    'audit-writes              -                        default',
    'audit-reads               -                        default',
    'backup-dir                -                        default',
    'backup-every              24h                      default',
    'backup-keep               7                        default',
    'backup-keep-daily         0                        default',
    'backup-command            -                        default',
    'reflection                false                    default',
    'memory-max                1073741824               flag --memory-max',
    'store-bytes-max           402653184                default',
    'history-bytes-max         67108864                 default',
    'sessions-bytes-max        50331648                 default',
    'writes-per-user-max       4096                     default',
    'lists-per-user-max        9                        default',
    'watches-per-user-max      10922                    default',
    'watches-max               21845                    default',
    'connections-max           2048                     default',
    'connections-per-addr-max  1920                     default',
  ]);
});

it('returns typed values for machine-readable output', async () => {
  expect(effectiveConfig(await loadConfig(input))).toMatchObject({
    'rpc-port': { value: 8400, source: 'default' },
    'start-join-addrs': { value: ['a:1', '[::1]:2'], source: 'flag --start-join-addrs' },
    reflection: { value: false, source: 'default' },
    'bind-addr': { value: '127.0.0.1:8401', source: 'default' },
  });
});
