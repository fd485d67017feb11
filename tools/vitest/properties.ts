import * as fc from 'fast-check';

// Property tests use the seed of the simulations, so that the result of `npm test` depends on the code alone.
fc.configureGlobal({ seed: Number(process.env['MOSAIK_SEED'] || 1) });
