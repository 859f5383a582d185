// Setup file. Node writes its compile cache on exit, so on a fresh checkout every worker would compile every module.
import { flushCompileCache } from 'node:module';
import { beforeAll } from 'vitest';

beforeAll(() => flushCompileCache());
