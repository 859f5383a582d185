import { expect, it } from 'vitest';
import { readEnvironment } from '../../framework/environment.ts';
import { environmentFor } from './shell-environment.ts';

const variables = { ...readEnvironment(), context: 'dev', endpoints: 'v:1', cert: 'v.pem' };

it('REPL flags override environment variables', () => {
  expect(environmentFor(variables, { addr: 'f:1', key: 'f.pem' })).toEqual({
    ...variables,
    endpoints: 'f:1',
    key: 'f.pem',
  });
});

it('a context flag overrides all connection variables', () => {
  expect(environmentFor(variables, { context: 'prod' })).toEqual({
    ...variables,
    context: 'prod',
    endpoints: undefined,
    cacert: undefined,
    cert: undefined,
    key: undefined,
    serverName: undefined,
    insecure: undefined,
  });
});
