import { type Command, Option } from 'commander';
import {
  certificatesInForce,
  formatLeft,
  renewalOf,
} from '../../../client/administration/certificates-in-force.ts';
import { endsSoon } from '../../../shared/certificate-validity.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/quantity.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { parseTtl } from '../../arguments/flags.ts';
import { everyNode } from '../../arguments/node-targets.ts';
import { addSubcommand } from '../../arguments/subcommands.ts';
import { answersOf, callEach, throwFailure } from '../../cluster/call-nodes.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { listFormats, printListing } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';

export function registerExpiry(cert: Command, context: CommandContext): void {
  const command = addSubcommand(cert, 'expiry', {
    sentence: 'List when the certificates end that the nodes of the cluster use.',
    examples: ['mokv cert expiry', 'mokv cert expiry --warn 30d -o table'],
    exitCodes: [0, 2, 5, 6, 8],
  });
  command.addOption(
    new Option(
      '--warn <duration>',
      'exit code 8 when one ends before that (by default 14d, or a fifth of its life if that is less)',
    ).argParser(parseTtl),
  );
  addOutputOptions(command, listFormats);
  addConnectionOptions(command);
  command.action((options: ExpiryOptions) => printExpiry(context, options));
}

export const expirySchemas: SchemasOf = ({ z, unixMs }) => {
  const expiry = z.object({
    node: z.string(),
    use: z.string().describe('"server", "peer", "ca", and "peer-ca" where that is another one'),
    subject: z.string(),
    expiry_ms: unixMs,
  });

  return {
    'cert expiry': {
      json: z.object({ certificates: z.array(expiry).describe('the first one to end first') }),
      ndjson: expiry,
    },
  };
};

interface ExpiryOptions extends ClientCommandOptions {
  /** Milliseconds. */
  readonly warn?: number;
}

/**
 * Lists the certificates that the nodes use, the first to end first. Throws UNHEALTHY when one ends
 * soon.
 */
async function printExpiry(context: CommandContext, options: ExpiryOptions): Promise<void> {
  const outcomes = await withClient(context, options, async ({ cluster }, call) =>
    callEach(await everyNode(cluster, call), ({ at }) => cluster.nodeInfo(0, { ...call, at })),
  );
  const now = Date.now();
  const certificates = answersOf(outcomes)
    .flatMap(({ id, answer }) => certificatesInForce(answer).map((one) => ({ node: id, ...one })))
    .toSorted((a, b) => a.expiryMs - b.expiryMs);
  await printListing(context, options, {
    items: certificates,
    columns: ['NODE', 'USE', 'ENDS', 'LEFT', 'SUBJECT'],
    cells: ({ node, use, subject, expiryMs }) => [
      ...[node, use, new Date(expiryMs).toISOString().slice(0, 10)],
      ...[formatLeft(expiryMs - now), subject],
    ],
    name: ({ node, use }) => `${node}/${use}`,
    record: ({ node, use, subject, expiryMs }) => ({ node, use, subject, expiry_ms: expiryMs }),
    document: (records) => ({ certificates: records }),
  });
  throwFailure(outcomes);
  const { warn } = options;
  const short = certificates.filter((one) =>
    warn === undefined ? endsSoon(one, now) : one.expiryMs - now < warn,
  );
  const [first] = short;
  if (first === undefined) return;
  const left = formatLeft(first.expiryMs - now);
  const what = `${count(short.length, 'certificate')} must be renewed: ${first.use} of ${first.node}`;
  throw new MokvError('UNHEALTHY', `${what}, ${left === 'ended' ? left : `${left} left`}`, {
    hint: renewalOf(first, first.node),
  });
}
