import { expect, it } from 'vitest';
import { consumerSettings } from '../../src/consumer/settings.ts';

it('a consumer refuses options that no request to subscribe can carry', () => {
  expect(() => consumerSettings({ share: 'team😀'.slice(0, 5) })).toThrow(
    'share must be a well-formed string',
  );
  const paths = Array.from({ length: 256 }, (_, index) => String(index).padEnd(1_024, 'x'));
  expect(() => consumerSettings<{ path: string }>({ criteria: { path: { $in: paths } } })).toThrow(
    'criteria must have at most',
  );
});
