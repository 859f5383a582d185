import {
  activeCertificates,
  formatTimeLeft,
  renewalFix,
} from '../../../client/health/active-certificates.ts';
import { MokvError } from '../../../shared/errors.ts';
import { expiresSoon } from '../../../shared/net/certificate-validity.ts';
import { count, formatDate } from '../../../shared/text/quantity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { flag, parseTtl } from '../../framework/arguments/flags.ts';
import { defineCommand, type Run } from '../../framework/command-context.ts';
import { listFormats, printListing } from '../../framework/output/output.ts';
import { callEveryNode, successesOf, throwFailure } from '../shared/call-nodes.ts';
import { noteDueCredentials } from '../shared/users/due-credentials.ts';

const flags = [
  flag(
    '--warn <duration>',
    'exit with 8 if a certificate expires within this time (defaults to 14d, or a fifth of its lifetime if shorter)',
    parseTtl,
  ),
];

export const expiryCommand = defineCommand({
  sentence: "List the expiry dates of the cluster's certificates.",
  examples: ['mokv cert expiry', 'mokv cert expiry --warn 30d -o table'],
  exitCodes: [0, 2, 5, 6, 8],
  flags,
  formats: listFormats,
  schema: ({ z, unixMs }) => {
    const expiry = z.object({
      node: z.string(),
      use: z.string().describe('"server", "peer", "ca", or "peer-ca" if peers use a separate CA'),
      subject: z.string(),
      expiry_ms: unixMs,
    });
    return {
      json: z.object({
        certificates: z.array(expiry).describe('sorted by expiry, earliest first'),
      }),
      ndjson: expiry,
    };
  },
  action: printExpiry,
});

/** Lists the nodes' certificates, earliest expiry first. Throws UNHEALTHY if one expires soon. */
async function printExpiry(run: Run<typeof flags>): Promise<void> {
  const outcomes = await callEveryNode(run, ({ cluster }, call) => cluster.nodeInfo(0, call));
  const now = unixTimeMs();
  const certificates = successesOf(outcomes)
    .flatMap(({ id, answer }) => activeCertificates(answer).map((one) => ({ node: id, ...one })))
    .toSorted((a, b) => a.expiryMs - b.expiryMs);
  await printListing(run, {
    items: certificates,
    columns: ['NODE', 'USE', 'ENDS', 'LEFT', 'SUBJECT'],
    cells: ({ node, use, subject, expiryMs }) => [
      node,
      use,
      formatDate(expiryMs),
      formatTimeLeft(expiryMs - now),
      subject,
    ],
    name: ({ node, use }) => `${node}/${use}`,
    record: ({ node, use, subject, expiryMs }) => ({ node, use, subject, expiry_ms: expiryMs }),
    document: (records) => ({ certificates: records }),
  });
  await noteDueCredentials(run);
  throwFailure(outcomes);
  const { warn } = run.options;
  const expiring = certificates.filter((one) =>
    warn === undefined ? expiresSoon(one, now) : one.expiryMs - now < warn,
  );
  const [first] = expiring;
  if (first === undefined) return;
  const left = formatTimeLeft(first.expiryMs - now);
  const what = `${count(expiring.length, 'certificate')} must be renewed: ${first.use} certificate on ${first.node}`;
  throw new MokvError('UNHEALTHY', `${what}, ${left === 'ended' ? left : `${left} left`}`, {
    hint: renewalFix(first, first.node),
  });
}
