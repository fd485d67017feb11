import {
  Closable,
  ClosedError,
  InvalidArgumentError,
  requireWaitOptions,
  type WaitOptions,
} from '@mosaik/primitives';
import { type When, whenUntil } from '../conditions/when.ts';
import { ProducerClosedError, SendManyError } from '../errors.ts';
import type { ChannelView } from '../stats.ts';
import type { Why } from '../why.ts';
import type { Producer, ProducerPosition, ProducerStats } from './producer.ts';
import type { ProducerNode } from './producer-node.ts';
import { whyProducer } from './why.ts';

/** One of the handles of a producer. `release` is called once, when the handle is closed. */
export class ProducerHandle<In> extends Closable implements Producer<In> {
  readonly #node: ProducerNode<In>;
  readonly #release: () => Promise<void>;
  /** Ends the conditions of this handle. Other handles may keep the producer open. */
  #conditions: AbortController | undefined;
  #isReleased = false;
  #writable: WritableStream<In> | undefined;
  #controller: WritableStreamDefaultController | undefined;

  constructor(node: ProducerNode<In>, release: () => Promise<void>) {
    super();
    this.#node = node;
    this.#release = release;
  }

  get id(): Producer<In>['id'] {
    return this.#node.definition.id;
  }

  get name(): string {
    return this.#node.definition.name;
  }

  get position(): ProducerPosition {
    return { epoch: this.#node.epoch, next: this.#node.next };
  }

  send(datum: In, options?: WaitOptions): Promise<void> {
    if (this.isClosing) return this.#node.sendQueue.reject(new ProducerClosedError(this.name, datum));
    return this.#node.sendQueue.send(datum, options);
  }

  async sendMany(datums: readonly In[], options: WaitOptions = {}): Promise<void> {
    if (!Array.isArray(datums))
      throw new InvalidArgumentError('datums', 'must be an array', `a value of type ${typeof datums}`);
    requireWaitOptions(options);
    if (datums.length === 0) return;
    const { sendQueue } = this.#node;
    if (!this.isClosing) return await sendQueue.sendMany(datums, options);
    const cause = new ProducerClosedError(this.name, datums[0]);
    await sendQueue.reject(new SendManyError(datums, { sent: 0, accepted: 0 }, cause));
  }

  trySend(datum: In): void {
    if (this.isClosing) throw new ProducerClosedError(this.name, datum);
    this.#node.sendQueue.trySend(datum);
  }

  flushed(options?: WaitOptions): Promise<void> {
    return this.#node.flushed(options);
  }

  get writable(): WritableStream<In> {
    this.#writable ??= new WritableStream<In>({
      start: (controller) => {
        this.#controller = controller;
        if (this.isClosing) this.#failWritable();
      },
      // After a failed write, a Web Stream calls neither `close` nor `abort`.
      write: (datum, controller) =>
        this.send(datum, abortOf(controller)).catch(async (error) => {
          // Otherwise a pipe would fail with the error of closing, which has no datum.
          controller.error(error);
          await this.close();
          throw error;
        }),
      close: () => this.close(),
      abort: () => this.close(),
    });
    return this.#writable;
  }

  get consumers(): readonly ChannelView[] {
    return this.#node.consumers.map((consumer) => consumer.view());
  }

  get stats(): ProducerStats {
    return this.#node.stats;
  }

  when(): When {
    this.#conditions ??= new AbortController();
    this.#endConditions();
    return whenUntil(this.#node.when, this.#conditions.signal);
  }

  why(): Why {
    return whyProducer(this.#node);
  }

  protected override onClose(): Promise<void> {
    // A pending write fails first, with an error that carries its datum.
    return this.#release().finally(() => {
      this.#failWritable();
      this.#isReleased = true;
      this.#endConditions();
    });
  }

  #endConditions(): void {
    if (this.#isReleased) this.#conditions?.abort(new ClosedError(`the producer of ${this.name} is closed`));
  }

  /** Ends a pipe whose source is idle. Has no effect on a Web Stream that has failed or is completing its own close. */
  #failWritable(): void {
    this.#controller?.error(new ProducerClosedError(this.name, undefined));
  }
}

/** The signal that is aborted when the writer aborts. The platform's types may lack it. */
function abortOf(controller: object): WaitOptions {
  return { signal: (controller as { readonly signal?: AbortSignal }).signal };
}
