import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { Snapshot } from '../../observe/snapshot.ts';
import type { LiveData, NamedStream } from '../../observe/source.ts';
import { useApp, usePreferred, useReport } from '../app-state.ts';
import { Chart } from '../chart.tsx';
import { bytesPerSecond, count, perSecond } from '../model/format.ts';
import { Badge, Card, Empty, Heading, PeerLink } from '../parts.tsx';
import { Table } from '../table.tsx';
import { EdgeTable } from './edges.tsx';
import { ProblemList } from './reports.tsx';

interface Totals {
  datums: number;
  bytes: number;
  lag: number;
  missing: number;
}

function totalsOf({ edges }: Snapshot): ReadonlyMap<string, Totals> {
  const totals = new Map<string, Totals>();
  for (const { stream, datumsPerSecond, bytesPerSecond: bytes, lagDatums, missing } of edges) {
    const total = totals.get(stream) ?? { datums: 0, bytes: 0, lag: 0, missing: 0 };
    total.datums += datumsPerSecond;
    total.bytes += bytes;
    total.lag += lagDatums;
    total.missing += missing === undefined ? 0 : 1;
    totals.set(stream, total);
  }
  return totals;
}

export function StreamsPage(): JSX.Element {
  const { shown } = useApp().store;
  const totals = useMemo(() => totalsOf(shown), [shown]);
  const of = (id: string, field: keyof Totals): number => totals.get(id)?.[field] ?? 0;
  return (
    <Table
      name="streams"
      title="Streams"
      rows={shown.streams}
      keyOf={({ id }) => id}
      textOf={({ id, name }) => `${name} ${id}`}
      columns={[
        {
          title: 'Stream',
          cell: ({ id, name }) => (
            <>
              <a href={`#/streams/${id}`}>{name}</a>{' '}
              {of(id, 'missing') > 0 && <Badge tone="error">{of(id, 'missing')} missing</Badge>}
            </>
          ),
          order: ({ name }) => name,
        },
        {
          title: 'Producers',
          cell: ({ producers }) => count(producers.length),
          order: ({ producers }) => producers.length,
          isNumber: true,
          isExtra: true,
        },
        {
          title: 'Consumers',
          cell: ({ consumers }) => count(consumers.length),
          order: ({ consumers }) => consumers.length,
          isNumber: true,
          isExtra: true,
        },
        {
          title: 'Delivered',
          cell: ({ id }) => perSecond(of(id, 'datums')),
          order: ({ id }) => of(id, 'datums'),
          isNumber: true,
        },
        {
          title: 'Bytes',
          cell: ({ id }) => bytesPerSecond(of(id, 'bytes')),
          order: ({ id }) => of(id, 'bytes'),
          isNumber: true,
          isExtra: true,
        },
        {
          title: 'Lag',
          cell: ({ id }) => count(of(id, 'lag')),
          order: ({ id }) => of(id, 'lag'),
          isNumber: true,
        },
      ]}
    />
  );
}

export function StreamPage({ id }: { readonly id: string }): JSX.Element {
  const { shown } = useApp().store;
  const stream = shown.streams.find((row) => row.id === id);
  usePreferred(stream?.producers ?? []);
  if (stream === undefined)
    return (
      <>
        <Heading back={['streams', 'Streams']} title="Unknown stream" />
        <Empty title="No node has this stream">Select another time below, or another stream.</Empty>
      </>
    );
  const problems = shown.problems.filter(({ subject }) => subject === id);
  return (
    <>
      <Heading back={['streams', 'Streams']} title={stream.name} />
      {problems.length > 0 && (
        <Card title="Problems">
          <ProblemList problems={problems} />
        </Card>
      )}
      <div class="charts">
        <Chart
          title="Delivered"
          subject={`stream ${id}`}
          format={perSecond}
          lines={[{ name: 'all consumers', read: (snapshot) => totalsOf(snapshot).get(id)?.datums ?? 0 }]}
        />
        <Chart
          title="Lag"
          subject={`lag ${id}`}
          format={count}
          lines={[
            { name: 'waiting', colour: 'group', read: (snapshot) => totalsOf(snapshot).get(id)?.lag ?? 0 },
          ]}
        />
      </div>
      <LiveCard stream={{ id, name: stream.name }} />
      <Card title="Subscriptions">
        <EdgeTable edges={shown.edges.filter((edge) => edge.stream === id)} />
      </Card>
    </>
  );
}

function LiveCard({ stream }: { readonly stream: NamedStream }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <Card
      title="Live data"
      note={
        <button type="button" onClick={() => setOpen(!isOpen)}>
          {isOpen ? 'Stop' : 'Subscribe'}
        </button>
      }
    >
      {isOpen ? (
        <LiveList stream={stream} />
      ) : (
        <p class="none">
          Subscribe to see the newest data. The producers then also send it to this dashboard.
        </p>
      )}
    </Card>
  );
}

const LIST_MAX = 30;

function LiveList({ stream }: { readonly stream: NamedStream }): JSX.Element {
  const { source } = useApp();
  const list = useMemo(
    () => ({
      count: 0,
      datums: [] as { readonly at: number; readonly producer: string; readonly text: string }[],
    }),
    [stream.id],
  );
  useReport<LiveData>(
    (report) =>
      source.watchData(stream, (data) => {
        const added = data.datums.map((datum, index) => ({ ...datum, at: list.count + index }));
        list.count += data.count;
        list.datums = [...added.reverse(), ...list.datums].slice(0, LIST_MAX);
        report(data);
      }),
    stream.id,
  );
  if (list.count === 0) return <p class="none">Waiting for data …</p>;
  return (
    <ol class="data" aria-label={`Newest data, ${count(list.count)} received`}>
      {list.datums.map(({ at, producer, text }) => (
        <li key={at}>
          <PeerLink id={producer} />
          <code>{text}</code>
        </li>
      ))}
    </ol>
  );
}
