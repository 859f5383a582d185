// Setup file. A command replaces the option names in the library's hints with its flags, for the whole process.
import { afterAll } from 'vitest';
import { optionNames } from '../../../src/client/option-names.ts';

const libraryNames = { ...optionNames };

afterAll(() => void Object.assign(optionNames, libraryNames));
