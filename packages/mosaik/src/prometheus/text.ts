import { HISTOGRAM_BOUNDS, type Labels, type Metric, type MetricPoint } from '@mosaik/primitives';

/** Suffixes that Prometheus expects in the names of metrics with a unit. */
const UNITS: Readonly<Record<string, string>> = { s: '_seconds', ms: '_milliseconds', By: '_bytes' };

/** Formats a metric as text for Prometheus (exposition format 0.0.4). All series get the given labels. */
export function prometheusText({ name, kind, unit, description, points }: Metric, common: Labels): string {
  if (points.length === 0) return '';
  const total = kind === 'counter' ? '_total' : '';
  const base = name.replaceAll(/[^a-zA-Z0-9_]/g, '_');
  const suffix = UNITS[unit ?? ''] ?? '';
  const full = `${base}${base.endsWith(suffix) ? '' : suffix}${total}`;
  const lines = [`# HELP ${full} ${escaped(description ?? name)}`, `# TYPE ${full} ${kind}`];
  for (const point of points) {
    const labels = { ...common, ...point.labels };
    if (point.buckets === undefined) lines.push(`${full}${seriesOf(labels)} ${point.value}`);
    else lines.push(...histogramLines(full, labels, point));
  }
  return `${lines.join('\n')}\n`;
}

/** Each bucket of Prometheus also contains the values of all lower ones. */
function histogramLines(name: string, labels: Labels, { value, sum, buckets = [] }: MetricPoint): string[] {
  const series = seriesOf(labels);
  // A label of the program cannot have the name that Prometheus uses for buckets.
  const { le: _, ...others } = labels;
  const bucketStart = `${name}_bucket${seriesOf({ ...others, le: '' }).slice(0, -'"}'.length)}`;
  let count = 0;
  const lines = buckets.map((values, bucket) => {
    count += values;
    return `${bucketStart}${HISTOGRAM_BOUNDS[bucket] ?? '+Inf'}"} ${count}`;
  });
  return [...lines, `${name}_sum${series} ${sum}`, `${name}_count${series} ${value}`];
}

function seriesOf(labels: Labels): string {
  const texts = Object.entries(labels).map(
    ([name, value]) =>
      `${name.replaceAll(/[^a-zA-Z0-9_]/g, '_')}="${escaped(String(value)).replaceAll('"', '\\"')}"`,
  );
  return texts.length === 0 ? '' : `{${texts.join(',')}}`;
}

function escaped(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}
