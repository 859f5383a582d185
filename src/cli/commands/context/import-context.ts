import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  createCredentials,
  createTokenCredentials,
} from '../../../client/connection/credentials.ts';
import { type Access, parseAccess } from '../../../client/contexts/access-file.ts';
import { systemCa } from '../../../client/contexts/connection-environment.ts';
import { readDevCluster } from '../../../client/contexts/dev-cluster-file.ts';
import { tokenSuffix } from '../../../client/contexts/parse-contexts.ts';
import { makePrivateDirectory, writeNewFile } from '../../../pki/private-file.ts';
import { wrapError } from '../../../shared/failures.ts';
import { isMissingFile, toReadError } from '../../../shared/files/file-error.ts';
import { describeValidityError } from '../../../shared/net/certificate-validity.ts';
import { sh } from '../../../shared/text/hint.ts';
import { rejectSecret } from '../../../shared/text/secret-text.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { flag } from '../../framework/arguments/flags.ts';
import { readDocument } from '../../framework/arguments/read-input.ts';
import type { LocalRun } from '../../framework/command-context.ts';
import type { Environment } from '../../framework/environment.ts';
import { printNote, printResult, printWarning } from '../../framework/output/output.ts';
import {
  changeContexts,
  checkName,
  importDirectory,
  productionFlag,
  rejectExistingContext,
} from './change-contexts.ts';

export const importContextFlags = [
  flag('--name <new>', 'context name (defaults to the user name)'),
  flag('--use', 'make it the current context'),
  productionFlag,
  flag('--force', 'replace an existing context'),
];

export async function importContext(
  run: LocalRun<typeof importContextFlags>,
  file: string,
): Promise<void> {
  const { environment, options } = run;
  rejectSecret(file, 'the argument');
  const from = file === '-' ? 'stdin' : file;
  const text = await readDocument(run, file).catch((cause: unknown) => {
    const error = file === '-' ? cause : toReadError(cause, file, true);
    if (!isMissingFile(error)) throw error;
    throw wrapError(error, {
      hint: "an administrator creates an access file with 'mokv user add NAME --out FILE'",
    });
  });
  const access = parseAccess(text, from);
  const problem = checkCredential(access, from);
  const { user, endpoints } = access;
  const name =
    options.name ??
    (user
      .replace(/[@:]/g, '-')
      .replace(/^[._-]+/, '')
      .slice(0, 63) ||
      'imported');
  checkName(name);
  const current = await saveContext(run, access, name);
  await run.clients?.close();
  await printResult(run, {
    lines: [`OK context ${name} is ${user} at ${endpoints.join(',')}`],
    record: { name, user, endpoints, current },
  });
  if (problem !== undefined)
    await printWarning(
      run,
      problem,
      `ask an administrator to run '${sh`mokv user issue ${user} --out=FILE`}'`,
    );
  if (!current)
    await printNote(run, `select it with -c ${name}, or run '${sh`mokv context use ${name}`}'`);
  else if (
    environment.cert ??
    environment.token ??
    environment.tokenFile ??
    environment.access ??
    environment.context
  ) {
    await printNote(
      run,
      `environment variables select a different user; pass -c ${name} to override them`,
    );
  }
}

function hasDefaultCluster(environment: Environment): boolean {
  const { home } = environment;
  const hasRoot = home !== undefined && existsSync(join(home, '.mokv', 'root-client.pem'));
  return hasRoot || readDevCluster(environment) !== undefined;
}

/** Validates the credential now, instead of letting every later command fail. Returns a warning if it has expired. */
function checkCredential(
  { ca: pem, cert = '', key = '', token }: Access,
  from: string,
): string | undefined {
  const names = { cacert: from, cert: from, key: from, token: from };
  const ca = pem === undefined ? systemCa : Buffer.from(pem);
  if (token !== undefined) {
    createTokenCredentials({ ca, token: Buffer.from(token) }, names);
    return undefined;
  }
  const { certificate } = createCredentials(
    { ca, cert: Buffer.from(cert), key: Buffer.from(key) },
    names,
  );
  return describeValidityError(certificate().toLegacyObject(), unixTimeMs());
}

/**
 * Saves the context, and resolves with whether it is the current one. Secrets go in separate files, because users often
 * publish the contexts file with their dotfiles.
 */
async function saveContext(
  { environment, options }: LocalRun<typeof importContextFlags>,
  { endpoints, serverName, cluster, ca, cert, key, token, ...access }: Access,
  name: string,
): Promise<boolean> {
  const directory = importDirectory(environment);
  await makePrivateDirectory(directory);
  // Add a random suffix, because a renamed or replaced context may still have files under this name.
  const base = join(directory, `${name}-${randomBytes(4).toString('hex')}`);
  const written: string[] = [];
  const save = async (suffix: string, text: string | undefined): Promise<string | undefined> => {
    if (text === undefined) return undefined;
    const path = base + suffix;
    await writeNewFile({ path, text, access: 'private', ifPresent: 'refuse' });
    written.push(path);
    return path;
  };
  try {
    const files = {
      cacert: (await save('-ca.pem', ca)) ?? systemCa,
      cert: (await save('.pem', cert)) ?? (await save(tokenSuffix, token)),
      key: await save('-key.pem', key),
    };
    let current = false;
    await changeContexts(environment, (document, saved) => {
      const hint = 'choose another name with --name, or replace it with --force';
      if (!options.force) rejectExistingContext(saved, name, hint);
      // Switch to the imported context automatically only if the user has no cluster configured yet. Otherwise, the
      // import would silently redirect their commands to a different cluster.
      const isFirst = saved.current === undefined && !hasDefaultCluster(environment);
      current = options.use || isFirst || saved.current === name;
      const production =
        options.production || access.production || saved.contexts[name]?.production || undefined;
      const fields = { endpoints, ...files, serverName, cluster, production };
      document.setIn(['contexts', name], document.createNode(fields));
      if (current) document.setIn(['current'], name);
    });
    return current;
  } catch (error) {
    for (const path of written) await rm(path, { force: true });
    throw error;
  }
}
