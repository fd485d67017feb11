// Runs before each test file. The imported modules run only once in each worker.

import './equality.ts';
import './properties.ts';
