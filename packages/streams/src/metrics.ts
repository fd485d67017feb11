import type { BoundCounter, Metrics } from '@mosaik/primitives';

/** Metrics of the producer of one stream. They are updated for each block, not for each datum. */
export interface ProducerMetrics {
  /** A block was handed to the connection of one consumer. */
  sent(datums: number, bytes: number): void;
  tooSlow(): void;
  /** Reports the current number of subscribed consumers. */
  consumers(count: number): void;
  undelivered(): void;
}

/** Metrics of the consumers of one stream. */
export interface ConsumerMetrics {
  received(datums: number, bytes: number): void;
  gap(): void;
  invalid(): void;
}

export function producerMetrics(metrics: Metrics, name: string): ProducerMetrics {
  const bound = countersOf(metrics, name);
  const datumsOut = bound('mosaik.streams.sent.datums', 'Data sent to consumers, one for each consumer');
  const bytesOut = bound('mosaik.streams.sent.bytes', 'Bytes of data sent to consumers');
  const tooSlow = bound('mosaik.streams.too_slow', 'Consumers disconnected because they fell behind');
  const undelivered = bound(
    'mosaik.streams.undelivered',
    'Data that no consumer received, if the producer has `onUndelivered`',
  );
  const consumers = metrics
    .gauge('mosaik.streams.consumers', { description: 'Consumers subscribed to a producer' })
    .with({ stream: name });
  return {
    sent: (datums, bytes) => {
      datumsOut.add(datums);
      bytesOut.add(bytes);
    },
    tooSlow: () => tooSlow.add(1),
    consumers: (count) => consumers.set(count),
    undelivered: () => undelivered.add(1),
  };
}

export function consumerMetrics(metrics: Metrics, name: string): ConsumerMetrics {
  const bound = countersOf(metrics, name);
  const datumsIn = bound('mosaik.streams.received.datums', 'Data received from producers');
  const bytesIn = bound('mosaik.streams.received.bytes', 'Bytes of data received from producers');
  const gaps = bound('mosaik.streams.gaps', 'Gaps seen by consumers');
  const invalid = bound(
    'mosaik.streams.invalid',
    'Data that was read and could not be decoded, or that the schema refused. Unread data is not checked',
  );
  return {
    received: (datums, bytes) => {
      datumsIn.add(datums);
      bytesIn.add(bytes);
    },
    gap: () => gaps.add(1),
    invalid: () => invalid.add(1),
  };
}

function countersOf(metrics: Metrics, stream: string): (metric: string, description: string) => BoundCounter {
  return (metric, description) => metrics.counter(metric, { description }).with({ stream });
}
