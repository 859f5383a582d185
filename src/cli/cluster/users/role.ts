import type { GroupDeclaration } from '../../command-context.ts';
import { subjectCommands } from './subject-commands.ts';

export const command: GroupDeclaration = {
  sentence: 'Keep rights that several users share under a name.',
  examples: [
    'mokv role add readers --read config/',
    'mokv user grant bob --role readers',
    'mokv role list',
  ],
  subcommands: subjectCommands('role', 'workers'),
};
