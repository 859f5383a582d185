import type { GroupDeclaration } from '../framework/command-context.ts';
import { subjectCommands } from './shared/users/subject-commands.ts';

export const command: GroupDeclaration = {
  sentence: 'Manage roles: named sets of permissions that users can share.',
  examples: [
    'mokv role add readers --read config/',
    'mokv user grant bob --role readers',
    'mokv role list',
  ],
  subcommands: subjectCommands('role', 'workers'),
};
