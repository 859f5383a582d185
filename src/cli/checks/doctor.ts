import type { Command } from 'commander';
import {
  contentsFindings,
  findings,
  isHealthy,
} from '../../client/administration/cluster-findings.ts';
import { gatherHashes, gatherView } from '../../client/administration/cluster-view.ts';
import type { Finding } from '../../client/administration/finding.ts';
import { reachFindings } from '../../client/administration/member-findings.ts';
import { MokvError } from '../../shared/errors.ts';
import { count } from '../../shared/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../arguments/connection-options.ts';
import { membersSummary } from '../cluster/member/member-table.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { addHelp } from '../help/command-help.ts';
import { isJson, write } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { handshakeFindings } from './handshake-findings.ts';

export function register(program: Command, context: CommandContext): void {
  const command = program.command('doctor').optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Look for what is wrong with the cluster, worst first, and say what mends it.',
    examples: ['mokv doctor', 'mokv doctor -j', 'mokv doctor -q || page-somebody'],
    exitCodes: [0, 2, 5, 6, 8],
  });
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((options: ClientCommandOptions) => examine(context, options));
}

export const schemas: SchemasOf = ({ z }) => {
  const finding = z.object({
    severity: z.enum(['critical', 'warning', 'notice']),
    what: z.string(),
    evidence: z.string(),
    remedy: z.string(),
  });

  return {
    doctor: {
      json: z.object({
        healthy: z.boolean(),
        findings: z.array(finding).describe('worst first'),
      }),
    },
  };
};

async function examine(context: CommandContext, options: ClientCommandOptions): Promise<void> {
  const { view, hashes, refused } = await withClient(context, options, async (client, call) => {
    const view = await gatherView(client, call);
    const [hashes, refused] = await Promise.all([
      gatherHashes(client, view, call),
      handshakeFindings(client.cluster, view, call.signal),
    ]);
    return { view, hashes, refused };
  });
  const found = [
    ...contentsFindings(view, hashes),
    ...refused,
    ...findings(view),
    ...reachFindings(view),
  ];
  const healthy = isHealthy(found);
  if (isJson(options.output)) {
    await write(context.stdout, `${JSON.stringify({ healthy, findings: found })}\n`);
  } else if (!options.quiet) {
    const head = healthy ? `healthy: ${membersSummary(view)}\n` : '';
    await write(context.stdout, head + found.map(findingText).join(''));
  }
  if (healthy) return;
  const [worst] = found;
  throw new MokvError('UNHEALTHY', `${count(found.length, 'finding')}: ${worst?.what}`);
}

function findingText({ severity, what, evidence, remedy }: Finding): string {
  const lines = [`${severity}: ${what}`, `  seen: ${evidence}`, `  do:   ${remedy}`];
  return lines.map((line) => `${escapeLine(line)}\n`).join('');
}
